using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Faults injected into real daemons. Each activity must be committed exactly once.</summary>
[Trait("Run", "CI")]
public sealed class FaultTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    public async Task Fault_1_the_running_agent_is_killed_and_another_runs_attempt_2()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string id = await DispatchGatedAsync(swarm, "killed");
        string victim = await swarm.WaitForRunsAsync("work", 1);
        string observer = swarm.Agents.First(agent => agent.Name != victim).Name;
        await swarm.WaitUntilKnownAsync(id, observer);
        CampaignWatcher watcher = swarm.Watch(id, observer);
        await swarm[victim].KillAsync();

        string successor = await swarm.WaitForRunsAsync("work", 2);
        Assert.NotEqual(victim, successor);
        swarm.Open("go");
        await AssertCommittedOnceAsync(swarm, id, watcher, successor, attempt: 2);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Fault_2_a_frozen_agent_wakes_up_and_its_late_result_is_refused()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string id = await DispatchGatedAsync(swarm, "frozen");
        TestAgent zombie = swarm[await swarm.WaitForRunsAsync("work", 1)];
        string observer = swarm.Agents.First(agent => agent != zombie).Name;
        await swarm.WaitUntilKnownAsync(id, observer);
        CampaignWatcher watcher = swarm.Watch(id, observer);
        Signals.Stop(zombie.ProcessId);
        string successor = await swarm.WaitForRunsAsync("work", 2);
        swarm.Open("go");
        await watcher.WaitForExitAsync(s_limit);
        Signals.Continue(zombie.ProcessId);

        await AssertZombieLeftNothingAsync(swarm, id, watcher, zombie, successor);
        string runs = Path.Combine(zombie.StateFolder, "data", ".swarm", "runs", id);
        await Until.HoldsAsync(
            () => !Directory.Exists(Path.Combine(runs, "0.1")), s_limit, "what the zombie's attempt left is removed");

        // It either learns first that its program exited, or that it was removed from the view.
        Assert.Contains(
            zombie.Log,
            line => line.Contains($"the result of {id}/0, attempt 1, came too late and was refused (StaleFence)")
                || line.Contains($"Run {id}/0.1 is canceled: this agent was removed from the view"));
    }

    [RequiresTool("nats-server", "iptables", "ss", AsRoot = true)]
    [Trait("User", "Root")]
    [Trait("Tier", "Full")]
    public async Task Fault_2_a_late_result_that_reaches_the_log_is_refused_by_every_agent()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");

        // The first attempt fails, because a success is not reported before the log has confirmed its attempt.
        string id = await DispatchGatedAsync(swarm, "deaf", "; test $SWARM_ATTEMPT != 1");
        TestAgent zombie = swarm[await swarm.WaitForRunsAsync("work", 1)];
        TestAgent[] others = [.. swarm.Agents.Where(agent => agent != zombie)];
        await swarm.WaitUntilKnownAsync(id, others[0].Name);
        CampaignWatcher watcher = swarm.Watch(id, others[0].Name);
        string successor;
        await using (await InboundPacketDrop.DropDataAsync(zombie.ProcessId, swarm.Founder.BrokerPort))
        {
            // It does not learn that it was removed, so it appends its result.
            Signals.Stop(zombie.ProcessId);
            successor = await swarm.WaitForRunsAsync("work", 2);
            swarm.Open("go");
            await watcher.WaitForExitAsync(s_limit);
            Signals.Continue(zombie.ProcessId);
            foreach (TestAgent other in others)
            {
                await other.WaitForLogAsync(
                    $"the result of {id}/0, attempt 1, came too late and was refused (StaleFence)");
            }
        }

        await AssertZombieLeftNothingAsync(swarm, id, watcher, zombie, successor);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Fault_3_the_broker_is_killed_and_nothing_acknowledged_is_lost()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string before = await swarm.DispatchAsync("b", "before", "--bash", "done", swarm.RecordExecution);
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(before, "b")).State);
        string id = await DispatchGatedAsync(swarm, "brokerless");
        await swarm.WaitForRunsAsync("work", 1);
        await swarm.WaitUntilKnownAsync(id, "c");
        CampaignWatcher watcher = swarm.Watch(id, "c");
        int broker = swarm.Founder.BrokerProcessId;
        Signals.Kill(broker);
        swarm.Open("go");

        (await watcher.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.NotEqual(broker, swarm.Founder.BrokerProcessId);
        Assert.Single(swarm.Executions(), line => line.StartsWith("work ", StringComparison.Ordinal));
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(before, "c")).State);
        string after = await swarm.DispatchAsync("c", "after", "--bash", "later", swarm.RecordExecution);
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(after, "a")).State);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Fault_4_the_accepting_agent_is_killed_and_the_watch_resumes_without_a_gap()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string id = await swarm.DispatchAsync(
            "b", "orphan",
            "--bash", "first", swarm.RecordExecution, "--on", "c",
            "--bash", "work", $"{swarm.RecordExecution}; {swarm.WaitFor("go")}", "--after", "first", "--on", "c");
        CampaignWatcher watcher = swarm.Watch(id, "b");
        await watcher.WaitForChangeAsync(
            change => change.Activity == "work" && change.State == "Running", s_limit, "the work runs");
        long last = watcher.Changes[^1].Number;
        await swarm["b"].KillAsync();
        CampaignWatcher resumed = swarm.Watch(id, "c", last);
        swarm.Open("go");

        (await resumed.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.Equal(
            Enumerable.Range(1, resumed.Changes.Count).Select(n => last + n),
            resumed.Changes.Select(change => change.Number));
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).State);
        Assert.Equal(2, swarm.Executions().Count);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Fault_5_a_failing_activity_is_retried_and_then_its_dependants_are_skipped()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string id = await swarm.DispatchAsync(
            "a", "failing",
            "--bash", "bad", $"{swarm.RecordExecution}; echo the beam is lost >&2; exit 3", "--retry", "2",
            "--noop", "child", "--after", "bad",
            "--noop", "grandchild", "--after", "child",
            "--bash", "free", swarm.RecordExecution);
        CampaignWatcher watcher = swarm.Watch(id, "a");
        Assert.Equal(1, (await watcher.WaitForExitAsync(s_limit)).ExitCode);

        CampaignJson facts = await swarm.WaitForEndAsync(id, "b");
        Assert.Equal(
            ["Failed", "Skipped", "Skipped", "Completed"],
            new[] { "bad", "child", "grandchild", "free" }.Select(facts.StateOf));
        Assert.Equal("ExitCode", facts.CodeOf("bad"));
        Assert.Contains("bad", facts.RootCause, StringComparison.Ordinal);
        Assert.Contains("the beam is lost", facts.RootCause, StringComparison.Ordinal);
        string[] runs = [.. swarm.Executions().Where(line => line.StartsWith("bad ", StringComparison.Ordinal))];
        Assert.Equal(3, runs.Length);
        Assert.Equal(3, runs.Select(line => line.Split(' ')[2]).Distinct().Count());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Fault_6_the_only_holder_dies_and_its_activity_is_run_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        await swarm.AddAsync("b", "--set", "tags.0=maker");
        await swarm.AddAsync("c", "--set", "tags.0=maker");
        await swarm.WaitForCommonViewAsync("a", "b", "c");
        string id = await swarm.DispatchAsync(
            "a", "holder",
            "--bash", "make", $"{swarm.RecordExecution}; echo made > made.txt", "--writes", "made.txt", "--on",
            "tag:maker",
            "--bash", "gate", $"{swarm.RecordExecution}; {swarm.WaitFor("go")}", "--on", "a",
            "--bash", "use", $"{swarm.RecordExecution}; cat made.txt", "--reads", "make", "--after", "gate", "--on",
            "a");
        CampaignWatcher watcher = swarm.Watch(id, "a");
        ChangeJson made = await watcher.WaitForChangeAsync(
            change => change.Activity == "make" && change.State == "Completed", s_limit, "the output is made");
        await swarm.WaitForRunsAsync("gate", 1);
        await swarm[made.Agent].KillAsync();
        swarm.Open("go");
        (await watcher.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).StateOf("use"));
        Assert.Equal(2, swarm.Executions().Count(line => line.StartsWith("make ", StringComparison.Ordinal)));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_watch_continues_at_the_next_agent_when_its_own_is_stopped()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        string id = await swarm.DispatchAsync("b", "watched", "--bash", "work", swarm.WaitFor("go"), "--on", "a");
        CampaignWatcher watcher = swarm.Watch(id, "b,a");
        await watcher.WaitForChangeAsync(
            change => change.Activity == "work" && change.State == "Running", s_limit, "the work runs");

        (await swarm.RunAsync("agent", "stop", "b")).AssertSuccess();
        swarm.Open("go");

        (await watcher.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.Equal(
            Enumerable.Range(1, watcher.Changes.Count).Select(n => (long)n),
            watcher.Changes.Select(change => change.Number));
    }

    private static Task<string> DispatchGatedAsync(
        TestSwarm swarm, string name, string end = "") => swarm.DispatchAsync(
        "a", name,
        "--bash", "work", $"{swarm.RecordExecution}; {swarm.WaitFor("go")}; echo $SWARM_AGENT > by.txt{end}",
        "--writes", "by.txt",
        "--bash", "next", $"{swarm.RecordExecution}; cat by.txt", "--reads", "work");

    private static async Task AssertZombieLeftNothingAsync(
        TestSwarm swarm, string id, CampaignWatcher watcher, TestAgent zombie, string successor)
    {
        Assert.NotEqual(zombie.Name, successor);
        await swarm.WaitForCommonViewAsync([.. swarm.Agents.Select(agent => agent.Name)]);
        await AssertCommittedOnceAsync(swarm, id, watcher, successor, attempt: 2);

        JsonElement places = await swarm.JsonAsync("data", "locate", $"{id}/work", "--agent", zombie.Name);
        JsonElement file = Assert.Single(places.EnumerateArray());
        Assert.DoesNotContain(
            zombie.Name, file.GetProperty("agents").EnumerateArray().Select(agent => agent.GetString()));
        (await swarm.RunAsync("data", "get", $"{id}/work", swarm.Home.File("by.txt"), "--agent", zombie.Name))
            .AssertSuccess();
        Assert.Equal($"{successor}\n", File.ReadAllText(swarm.Home.File("by.txt")));

        string shown = Path.Combine("data", "campaigns", id);
        Assert.True(Directory.Exists(Path.Combine(swarm[successor].StateFolder, shown)));
        Assert.False(Directory.Exists(Path.Combine(zombie.StateFolder, shown)), "the zombie shows what it made");
    }

    private static async Task AssertCommittedOnceAsync(
        TestSwarm swarm, string id, CampaignWatcher watcher, string successor, long attempt)
    {
        (await watcher.WaitForExitAsync(s_limit)).AssertSuccess();
        ChangeJson committed = Assert.Single(
            watcher.Changes, change => change.Activity == "work" && change.State == "Completed");
        Assert.Equal((successor, attempt), (committed.Agent, committed.Attempt));
        Assert.Equal(2, swarm.Executions().Count(line => line.StartsWith("work ", StringComparison.Ordinal)));
        CampaignJson facts = await swarm.WaitForEndAsync(id, successor);
        Assert.Equal("Completed", facts.State);
        Assert.Equal(successor, facts.AgentOf("work"));
    }
}
