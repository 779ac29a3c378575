using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>A program that is stopped leaves its instrument safe.</summary>
[Trait("Tier", "Full")]
public sealed class SafeStopTests(SoloSwarm solo, TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<SoloSwarm>, IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_canceled_program_finishes_its_measurement_and_cleans_up()
    {
        TestSwarm swarm = await solo.UseAsync();
        (await RunAsync(swarm.Home, Shift(swarm, "detached"), "--detach", "--id", "detached")).AssertSuccess();
        await Until.HoldsAsync(() => swarm.Executions().Contains("begin"), Limit, "the measurement has begun");

        (await FinishAsync(swarm.Home, ["campaign", "cancel", "detached"])).AssertSuccess();
        swarm.Open("detached");

        Assert.Equal(ExitCode.Canceled, (await FinishAsync(swarm.Home, ["campaign", "watch", "detached"])).ExitCode);
        Assert.Equal(["open", "begin", "end", "close", "hook"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task Stopping_an_agent_says_that_a_clean_up_has_to_wait()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        (await RunAsync(swarm.Home, Shift(swarm, "gate"), "--detach", "--id", "shift")).AssertSuccess();
        await Until.HoldsAsync(() => swarm.Executions().Contains("begin"), Limit, "the measurement has begun");
        (await FinishAsync(swarm.Home, ["campaign", "cancel", "shift"])).AssertSuccess();

        CommandResult stopped = await FinishAsync(swarm.Home, ["agent", "stop", "a", "--grace", "1"]);

        Assert.Contains("the clean-up of shift has not ended", stopped.Error);
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_that_was_ended_at_once_says_why_and_that_it_has_not_cleaned_up()
    {
        TestSwarm swarm = await solo.UseAsync();
        (await RunAsync(swarm.Home, Shift(swarm, "now"), "--id", "now", "--detach")).AssertSuccess();
        await Until.HoldsAsync(() => swarm.Executions().Contains("begin"), Limit, "the measurement has begun");

        (await FinishAsync(swarm.Home, ["campaign", "cancel", "now", "--now", "-r", "smoke"])).AssertSuccess();

        foreach (string view in new[] { "show", "analyze" })
        {
            CommandResult shown = await FinishAsync(swarm.Home, ["campaign", view, "now"]);
            Assert.Contains("without its clean-up: smoke", shown.Output);
        }
    }

    [RequiresTool("nats-server")]
    public async Task Without_its_program_a_canceled_campaign_says_how_to_clean_up()
    {
        TestSwarm swarm = await solo.UseAsync();
        Write(swarm.Home, Shift(swarm, "absent"));
        await using (ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--id", "absent"]))
        {
            await Until.HoldsAsync(() => swarm.Executions().Contains("begin"), Limit, "the measurement has begun");
            Signals.Interrupt(run.ProcessId);
            await run.WaitAsync(Limit);
        }

        CommandResult canceled = await FinishAsync(swarm.Home, ["campaign", "cancel", "absent"]);
        CommandResult shown = await FinishAsync(swarm.Home, ["campaign", "show", "absent"]);
        CommandResult analysis = await FinishAsync(swarm.Home, ["campaign", "analyze", "absent"]);
        swarm.Open("absent");
        CommandResult cleaned = await RunAsync(swarm.Home, Shift(swarm, "edited"), "--id", "absent");

        Assert.All([canceled.Error, shown.Output, analysis.Output], text => Assert.Contains("has not run", text));
        cleaned.AssertEnded(ExitCode.Canceled);
        Assert.Equal(["open", "begin", "end", "close", "hook"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task A_refused_step_leads_to_the_clean_up()
    {
        TestSwarm swarm = await solo.UseAsync();

        CommandResult run = await RunAsync(swarm.Home, $$"""
            await c.Noop("first");
            try { await c.Step("wrong").Run("true").On("nobody"); }
            finally { await c.Step("close").Bash($"echo close >> {{swarm.ExecutionLog}}"); }
            """);

        Assert.Contains("nobody", run.Error);
        Assert.Equal(["close"], swarm.Executions());
        Assert.NotEqual(ExitCode.Done, run.ExitCode);
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_resume_repeats_the_set_up_and_is_refused_if_that_is_not_declared()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Rounds = """
            for (int round = 0; round < 3; round++)
            {
                await Log($"frame{round}").AtMostOnce();
                if (args is ["bug"]) throw new FormatException("a bug");
            }
            """;
        string log = $$"""Activity Log(string word) => c.Step(word).Bash($"echo {word} >> {{swarm.ExecutionLog}}");""";
        string plain = $$"""await Log("open"); try { {{Rounds}} } finally { await Log("close"); } {{log}}""";
        string declared =
            $"""await using var _ = await c.SetUpAsync(Log("open"), () => Log("close")); {Rounds} {log}""";
        string id = IdOf(await RunAsync(swarm.Home, plain, "--", "bug"));

        CommandResult refused = await RunAsync(swarm.Home, plain, "--resume", id);
        (await RunAsync(swarm.Home, declared, "--resume", id)).AssertSuccess();

        refused.AssertEnded(ExitCode.Usage, "has cleaned up with 'close'", "SetUpAsync");
        Assert.Equal(["open", "frame0", "close", "open", "frame1", "frame2", "close"], swarm.Executions());
    }

    private static string Shift(TestSwarm swarm, string gate) => $$"""
        c.Detached = new() { Files = ["c.cs"] };
        c.Step("hook").Bash($"echo hook >> {{swarm.ExecutionLog}}").AsHook(HookEvent.End);
        await using var shutter = await c.SetUpAsync(Log("open"), () => Log("close"));
        for (int round = 0; ; round++)
        {
            await c.Step("measure", round).Bash(
                $"exec >> {{swarm.ExecutionLog}}; echo begin; "
                + $"until [ -e {{swarm.Home.File(gate)}} ]; do sleep 0.1; done; echo end").AtMostOnce();
        }

        Activity Log(string word) => c.Step(word).Bash($"echo {word} >> {{swarm.ExecutionLog}}");
        """;
}
