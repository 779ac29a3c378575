using System.Text.Json;
using Swarm.Sdk;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A step that starts at most once, and steps that wait for a time or a person.</summary>
public sealed class SingleStartTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    [RequiresTool("nats-server")]
    public async Task After_its_host_is_lost_only_a_request_that_names_it_starts_it_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        swarm.Home.File("c.cs", Ablation(swarm, ".Lease(TimeSpan.Zero)"));
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--agent", "a"]);
        await Until.HoldsAsync(() => swarm.Executions().Count == 1, s_limit, "it has started");
        string first = await swarm.Queries.WaitUntilKnownAsync("last", "a", s_limit);

        await swarm["b"].KillAsync();

        Assert.Equal(ExitCode.Failed, (await run.WaitAsync(s_limit)).ExitCode);
        Assert.Equal("AlreadyStarted", (await swarm.WaitForEndAsync(first, "a")).CodeOf("ablate"));
        await swarm["b"].StartAsync();
        await Until.HoldsAsync(
            async () => (await swarm.RunAsync("data", "get", first, "left", "--leftovers")).ExitCode == 0
                && Directory.Exists(swarm.Home.File("left/ablate")),
            s_limit,
            "what it had measured can be fetched");
        Assert.Equal(["half"], Directory.GetFiles(swarm.Home.File("left/ablate")).Select(Path.GetFileName));
        swarm.Open("gate");
        CommandResult bare = (await swarm.RunAsync("campaign", "retry", first, "--agent", "a")).AssertSuccess();
        Assert.Contains("has to be named: 'ablate'", bare.Error);
        CommandResult resumed = await RunAsync(swarm, "--resume", first);
        Assert.Equal(ExitCode.Failed, resumed.ExitCode);
        Assert.Contains($"it has started in {first}", resumed.Output + resumed.Error);
        Assert.Single(swarm.Executions());

        (await swarm.RunAsync("campaign", "retry", "last", "ablate", "--agent", "a")).AssertSuccess();
        Assert.Equal("", (await swarm.WaitForEndAsync("last", "a")).CodeOf("fit"));
        Assert.Equal(2, swarm.Executions().Count);
        (await RunAsync(swarm, "--resume", "last")).AssertSuccess();
        Assert.Equal(2, swarm.Executions().Count);
        (await RunAsync(swarm, "--resume", "last", "--rerun", "ablate")).AssertSuccess();
        Assert.Equal(3, swarm.Executions().Count);
    }

    [RequiresTool("nats-server")]
    public async Task What_it_wrote_before_its_agent_could_report_the_start_can_be_fetched()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        swarm.Home.File("c.cs", $"""
            var c = new Swarm.Sdk.Campaign("sample");
            c.Step("ablate").Bash("echo 1 > half; kill -9 {swarm["b"].ProcessId}; sleep 600")
                .On("b").AtMostOnce().Lease(TimeSpan.Zero);
            await c.DispatchAsync();
            """);
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--agent", "a"]);
        Assert.Equal(ExitCode.Failed, (await run.WaitAsync(s_limit)).ExitCode);

        await swarm["b"].StartAsync();

        await Until.HoldsAsync(
            async () => (await swarm.RunAsync("data", "get", "last", "left", "--leftovers")).ExitCode == 0
                && File.Exists(swarm.Home.File("left/ablate/half")),
            s_limit,
            "what it had measured can be fetched");
    }

    [RequiresTool("nats-server")]
    public async Task The_same_command_after_an_interruption_is_refused_and_both_ways_to_go_on_work()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        swarm.Home.File("c.cs", $$"""
            var c = new Swarm.Sdk.Campaign("sample") { Detached = new() { Files = [] } };
            for (int spot = 1; spot <= 3; spot++)
            {
                await c.Step("ablate", spot).Bash($"echo {spot} >> {{swarm.ExecutionLog}}").AtMostOnce().WaitAsync();
                if (spot == 2 && !File.Exists("go")) { System.Diagnostics.Process.GetCurrentProcess().Kill(); }
            }
            """);
        await RunAsync(swarm, "--id", "first");

        (await RunAsync(swarm)).AssertRefused(ExitCode.Usage, "'ablate-1'", "--id first", "campaign cancel first");
        (await RunAsync(swarm, "--detach")).AssertRefused(ExitCode.Usage, "--id first");
        Assert.Equal(1, (await swarm.JsonAsync("campaign", "list")).GetArrayLength());

        (await swarm.RunAsync("campaign", "cancel", "first")).AssertSuccess();
        await RunAsync(swarm, "--id", "second");
        swarm.Open("go");
        (await RunAsync(swarm, "--id", "second")).AssertSuccess();
        Assert.Equal(["1", "2", "1", "2", "3"], swarm.Executions());

        // A resume closes the campaign that it continues, which then is no reason for a refusal.
        File.Delete(swarm.Home.File("go"));
        await RunAsync(swarm, "--id", "third");
        swarm.Open("go");
        Assert.DoesNotContain("still running", (await RunAsync(swarm, "--resume", "third")).AssertSuccess().Error);
        Assert.Equal(["1", "2", "3"], swarm.Executions().Skip(5));
        Assert.Equal("Canceled", (await swarm.WaitForEndAsync("third", "a")).State);
        (await RunAsync(swarm)).AssertSuccess();
    }

    [RequiresTool("nats-server")]
    public async Task What_a_canceled_one_has_measured_can_be_fetched()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "b");
        swarm.Home.File("c.cs", Ablation(swarm, ""));
        (await swarm.RunAsync("campaign", "run", "c.cs", "--detach")).AssertSuccess();
        await Until.HoldsAsync(() => swarm.Executions().Count == 1, s_limit, "it has started");

        (await swarm.RunAsync("campaign", "cancel", "last")).AssertSuccess();

        await Until.HoldsAsync(
            async () => (await swarm.RunAsync("data", "get", "last", "left", "--leftovers")).ExitCode == 0
                && File.Exists(swarm.Home.File("left/ablate/half")),
            s_limit,
            "it can be fetched");
    }

    [RequiresTool("nats-server")]
    public async Task A_result_that_waits_for_its_destination_outlasts_a_stop_of_its_agent()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string tool =
            swarm.Home.File("put", $"touch $0.tried; [ -e {swarm.Home.File("gate")} ] || exit 75; cp \"$1\" \"$2\"");
        string config = swarm.Home.File("tape.yaml", $$"""
            movers.commands:
              - schemes: [tape]
                get: [cp, "{path}", "{file}"]
                put: [sh, {{tool}}, "{file}", "{path}"]
                missingExitCode: 1
                unreachableExitCode: 75
            """);
        TestAgent agent = await swarm.AddAsync("a", "--config", config);
        swarm.Home.File("c.cs", $$"""
            var c = new Swarm.Sdk.Campaign("sample");
            c.Step("ablate").Bash($"echo ablate >> {{swarm.ExecutionLog}}; echo 1 > spectrum")
                .Writes("url:tape://{{swarm.Home.File("spectrum")}}").AtMostOnce();
            await c.DispatchAsync();
            """);
        (await RunAsync(swarm, "--detach", "--id", "first")).AssertSuccess();
        await Until.HoldsAsync(() => File.Exists($"{tool}.tried"), s_limit, "the upload was tried");

        (await swarm.RunAsync("agent", "stop", "a", "--grace", "0")).AssertSuccess();
        swarm.Open("gate");
        await agent.StartAsync("--config", config);

        Assert.Equal("Completed", (await swarm.WaitForEndAsync("first", "a")).State);
        Assert.Equal("1\n", await File.ReadAllTextAsync(swarm.Home.File("spectrum")));
        Assert.Single(swarm.Executions());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task An_agent_that_is_killed_and_started_again_follows_the_same_start()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        swarm.Home.File("c.cs", Ablation(swarm, ""));
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--agent", "a"]);
        await Until.HoldsAsync(() => swarm.Executions().Count == 1, s_limit, "it has started");

        await swarm["b"].KillAsync();
        await swarm["b"].StartAsync();
        swarm.Open("gate");

        (await run.WaitAsync(s_limit)).AssertSuccess();
        Assert.Single(swarm.Executions());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_program_waits_for_pauses_and_people_and_a_resume_waits_for_neither_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        swarm.Home.File("c.cs", $$"""
            using Swarm.Sdk;
            var c = new Campaign("waits");
            var year = c.Step("year").Delay(TimeSpan.FromDays(365));
            await c.Step("past").DelayUntil(DateTimeOffset.UnixEpoch).WaitAsync();
            await c.Step("pause").Delay(TimeSpan.FromSeconds(2)).WaitAsync();
            await c.Step("check", 1).Approval().WaitAsync();
            Console.WriteLine($"= {await c.Step("ablate").Call(() => 42).AtMostOnce()}");
            try { await c.Step("check", 2).Approval().WaitAsync(); }
            catch (StepException rejected) { Console.WriteLine($"= {rejected.Activity} {rejected.Code}"); }
            year.Cancel();
            """);
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--agent", "a"]);
        string first = await swarm.Queries.WaitUntilKnownAsync("last", "a", s_limit);
        await AwaitApprovalAsync(first, "check-1");

        await swarm["a"].KillAsync();
        await swarm["a"].StartAsync();

        string why = (await swarm.RunAsync("activity", "explain", $"{first}/year")).AssertSuccess().Output;
        Assert.Contains("it is pausing until", why);
        (await swarm.RunAsync("status")).AssertSuccess();
        (await swarm.RunAsync("activity", "approve", $"{first}/check-1")).AssertSuccess();
        await RejectAsync(first, run);
        await using ChildProgram resumed =
            swarm.Home.Start(["campaign", "run", "c.cs", "--resume", first, "--id", "second", "--agent", "a"]);
        await RejectAsync(await swarm.Queries.WaitUntilKnownAsync("second", "a", s_limit), resumed);
        foreach (string name in new[] { "pause", "check-1", "ablate" })
        {
            JsonElement shown = await swarm.JsonAsync("activity", "show", $"second/{name}");
            Assert.True(shown.GetProperty("reused").GetBoolean(), name);
        }

        Task AwaitApprovalAsync(string id, string name) => swarm.Queries.FollowAsync(
            id, "a", s_limit, change => change.Activity != name || change.Code != Model.ErrorCode.AwaitsApproval);

        async Task RejectAsync(string id, ChildProgram program)
        {
            await AwaitApprovalAsync(id, "check-2");
            (await swarm.RunAsync("activity", "reject", $"{id}/check-2")).AssertSuccess();
            CommandResult result = (await program.WaitAsync(s_limit)).AssertSuccess();
            Assert.Equal(["= 42", "= check-2 Canceled"], Support.FunctionRuns.LinesOf(result));
        }
    }

    private static string Ablation(TestSwarm swarm, string settings) => $$"""
        using static Swarm.Sdk.StepFile;
        var c = new Swarm.Sdk.Campaign("sample");
        var ablate = c.Step("ablate").Bash($"echo 1 > half; echo ablate $$ - >> {{swarm.ExecutionLog}}; "
            + $"until [ -e {{swarm.Home.File("gate")}} ]; do sleep 0.1; done; echo 1 > {Out("spectrum")}")
            .On("b").AtMostOnce(){{settings}};
        c.Step("fit").Bash($"cat {ablate.Output} > {Result("fit")}");
        await c.DispatchAsync();
        """;

    private static Task<CommandResult> RunAsync(TestSwarm swarm, params string[] flags) =>
        swarm.RunAsync(["campaign", "run", "c.cs", "--agent", "a", .. flags]);
}
