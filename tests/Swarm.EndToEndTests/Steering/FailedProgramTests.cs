using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>What a program that has failed is told, and what its resume keeps.</summary>
public sealed class FailedProgramTests(SoloSwarm solo) : IClassFixture<SoloSwarm>
{
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_failed_program_is_refused_at_each_wait_and_its_resume_takes_the_same_path()
    {
        TestSwarm swarm = await solo.UseAsync();
        string body = $$"""
            Activity[] all = [Draw(0, "until grep -q draw-3 {{swarm.ExecutionLog}}; do sleep 0.1; done"), Draw(1, ":")];
            var open = all.Select(one => one.Output["n"].ReadTextAsync()).ToList();
            for (int next = 2; open.Count > 0; next++)
            {
                Task<string> done = await Task.WhenAny(open);
                open.Remove(done);
                Console.WriteLine($"= {(await done).Trim()}");
                if (next < 5) open.Add(Draw(next, $": {(await done).Trim()}").Output["n"].ReadTextAsync());
            }

            if (args is ["typo"]) throw new FormatException("a typo");

            Activity Draw(int key, string first) => c.Step("draw", key)
                .Bash($"echo $SWARM_ACTIVITY >> {{swarm.ExecutionLog}}; bash -c {first}; echo $RANDOM > {Out("n")}")
                .AtMostOnce();
            """;
        CommandResult failed = await RunAsync(swarm.Home, body, "--", "typo");

        CommandResult refused = await RunAsync(swarm.Home, body, "--id", IdOf(failed));
        CommandResult resumed = (await RunAsync(swarm.Home, body, "--resume", IdOf(failed))).AssertSuccess();
        CommandResult again = (await RunAsync(swarm.Home, body, "--resume", IdOf(resumed))).AssertSuccess();

        refused.AssertEnded(ExitCode.Usage, "has failed, and cannot be continued");
        Assert.Equal(5, LinesOf(failed).Length);
        Assert.Equal(LinesOf(failed), LinesOf(resumed));
        Assert.Equal(LinesOf(failed), LinesOf(again));
        Assert.Equal(5, swarm.Executions().Count);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_program_that_fails_on_another_path_is_told_so_and_not_advised_to_continue()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = """
            await c.Step("first").Bash($"true").WaitAsync();
            if (File.Exists("second")) throw new TimeoutException("too late");
            await c.Step("second").Bash($"true").WaitAsync();
            System.Diagnostics.Process.GetCurrentProcess().Kill();
            """;
        string id = IdOf(await RunAsync(swarm.Home, Body));
        swarm.Open("second");

        CommandResult other = await RunAsync(swarm.Home, Body, "--id", id);

        Assert.Equal(ExitCode.Usage, other.ExitCode);
        Assert.Matches($"(?s)too late.*before it has added 'second'.*run c.cs --continue {id}", other.Error);
        Assert.DoesNotContain("continue it", other.Error);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_failure_that_is_not_caught_is_not_called_handled_and_comes_with_its_remedy()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = """
            Task<int> share = c.Step("share").Call(x => 1 / x, 0).GetAsync();
            try { await (args is ["ignore"] ? (Task)Task.WhenAny(share) : share); }
            catch (DivideByZeroException) { }
            """;

        CommandResult uncaught = await RunAsync(swarm.Home, Body);
        CommandResult ignored = await RunAsync(swarm.Home, Body, "--", "ignore");

        Assert.Equal((ExitCode.Failed, ExitCode.Failed), (uncaught.ExitCode, ignored.ExitCode));
        Assert.Contains("catch FunctionException", uncaught.Error);
        Assert.Contains("has not caught the exception of 'share'", ignored.Error);
        Assert.DoesNotContain("handled", uncaught.Output + ignored.Output);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_exception_of_a_detached_program_is_one_root_cause()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = """
            c.Detached = new() { Files = ["c.cs"] };
            await c.Step("first").Bash($"true").WaitAsync();
            throw new FormatException("a typo");
            """;
        (await RunAsync(swarm.Home, Body, "--detach", "--id", "thrown")).AssertSuccess();

        CommandResult watched = await FinishAsync(swarm.Home, ["campaign", "watch", "thrown"]);
        CommandResult analysis = await FinishAsync(swarm.Home, ["campaign", "analyze", "thrown"]);

        Assert.Equal(ExitCode.Failed, watched.ExitCode);
        Assert.Contains("1 root cause", analysis.Output);
        Assert.Contains("a typo", analysis.Output);
        Assert.DoesNotContain("signal", watched.Output + analysis.Output);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_program_ends_when_its_command_is_killed()
    {
        TestSwarm swarm = await solo.UseAsync();
        Write(swarm.Home, """
            await c.Step("first").Bash($"true").WaitAsync();
            using FileStream held = File.Open("held", FileMode.Create, FileAccess.Write, FileShare.None);
            Console.WriteLine("= holding");
            await c.Approval("never").WaitAsync();
            """);
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs"]);
        await WaitForLineAsync(run, "= holding");
        Assert.False(IsFree());

        Signals.Kill(run.ProcessId);

        await Until.HoldsAsync(IsFree, Limit, "the program has ended");

        bool IsFree() => Record.Exception(() => File.OpenRead(swarm.Home.File("held")).Dispose()) is null;
    }
}
