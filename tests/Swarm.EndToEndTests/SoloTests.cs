using System.Text.Json;
using Xunit;
using Xunit.Abstractions;

namespace Swarm.EndToEndTests;

/// <summary>The user's commands against a single agent.</summary>
public sealed class SoloTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    [RequiresTool("nats-server")]
    public async Task The_campaign_of_the_readme_runs_from_its_file()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        string file = Path.Combine(SwarmBinary.Repository, "campaigns", "hello", "campaign.cs");

        CommandResult run = await swarm.RunAsync("campaign", "run", file);
        run.AssertSuccess();
        Assert.Contains("Completed", run.Output, StringComparison.Ordinal);

        CommandResult get = await swarm.RunAsync("data", "get", "last/shout", swarm.Home.File("loud.txt"));
        get.AssertSuccess();
        Assert.Equal("HELLO, SWARM\n", File.ReadAllText(swarm.Home.File("loud.txt")));

        JsonElement plan = await swarm.JsonAsync("campaign", "plan", file);
        Assert.Equal(2, plan.GetProperty("waves").GetInt64());
        Assert.Single((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
    }

    [RequiresTool("nats-server")]
    public async Task All_views_of_a_campaign_agree()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        string id = await swarm.DispatchAsync(
            "solo", "views",
            "--bash", "make", "echo to-out; echo to-err >&2; echo made > made.txt", "--writes", "made.txt",
            "--bash", "use", "cat made.txt", "--reads", "make");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "solo");
        Assert.Equal("Completed", facts.State);
        Assert.Equal("Completed", facts.StateOf("use"));
        Assert.Equal(1, facts.AttemptsOf("make"));

        JsonElement row = Assert.Single((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
        Assert.Equal(id, row.GetProperty("id").GetString());
        Assert.Equal(2, row.GetProperty("completed").GetInt64());

        CampaignWatcher watcher = swarm.Watch(id, "solo");
        (await watcher.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.Equal(Enumerable.Range(1, watcher.Changes.Count).Select(n => (long)n),
            watcher.Changes.Select(c => c.Number));

        CommandResult logs = (await swarm.RunAsync("activity", "logs", $"{id}/make")).AssertSuccess();
        Assert.Equal("to-out", logs.Output);
        Assert.Contains("to-err", logs.Error, StringComparison.Ordinal);
        Assert.Equal("made", (await swarm.RunAsync("activity", "logs", $"{id}/use")).AssertSuccess().Output);

        (await swarm.RunAsync("activity", "show", $"{id}/make")).AssertSuccess();
        JsonElement explained = await swarm.JsonAsync("activity", "explain", $"{id}/make");
        Assert.NotEmpty(explained.GetProperty("reasons").EnumerateArray());
        Assert.Contains(
            "solo", (await swarm.RunAsync("data", "locate", $"{id}/make")).AssertSuccess().Output,
            StringComparison.Ordinal);
    }

    // Some daemons ignore SIGCHLD, and their children inherit that.
    [RequiresTool("nats-server", "env")]
    public async Task A_failure_is_detected_when_the_agent_inherits_an_ignored_SIGCHLD()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("solo", new AgentLaunchOptions(["env", "--ignore-signal=CHLD"], [], []));
        await swarm.WaitForCommonViewAsync("solo");

        string id = await swarm.DispatchAsync("solo", "deaf", "--bash", "fail", "sleep 1; exit 3");

        Assert.Equal("Failed", (await swarm.WaitForEndAsync(id, "solo")).StateOf("fail"));
    }

    [RequiresTool("nats-server")]
    public async Task A_file_that_is_put_comes_back_by_its_digest()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        JsonElement receipt = await swarm.JsonAsync("data", "put", swarm.Home.File("in.txt", "precious"));
        string digest = receipt.GetProperty("sha256").GetString()!;
        Assert.Equal(8, receipt.GetProperty("sizeBytes").GetInt64());

        (await swarm.RunAsync("data", "get", digest, swarm.Home.File("out.txt"))).AssertSuccess();
        Assert.Equal("precious", File.ReadAllText(swarm.Home.File("out.txt")));
        (await swarm.RunAsync("data", "get", new string('0', 64), swarm.Home.File("none.txt"))).AssertRefused(4);
        Assert.False(File.Exists(swarm.Home.File("none.txt")));
    }

    [RequiresTool("nats-server")]
    public async Task The_same_body_under_the_same_id_is_one_run_and_another_body_is_refused()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        string[] body = ["once", "--bash", "one", swarm.RecordExecution];
        (await swarm.TryDispatchAsync("solo", "fixed", body)).AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync("fixed", "solo")).State);
        (await swarm.TryDispatchAsync("solo", "fixed", body)).AssertSuccess();

        CommandResult other = await swarm.TryDispatchAsync("solo", "fixed", "once", "--noop", "other");
        other.AssertRefused(2, "fixed");
        Assert.Equal(["one 1 solo"], swarm.Executions());
        Assert.Single((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
    }

    [RequiresTool("nats-server")]
    public async Task A_repeatable_activity_runs_once_unless_reuse_is_disabled()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        string[] shape =
        [
            "--", "again", "--bash", "one", $"{swarm.RecordExecution}; echo 1 > x", "--writes", "x", "--repeatable",
            "true",
        ];

        // The program is already built, so this drops the arguments for 'dotnet run'. Later runs start it directly.
        string dotnet = swarm.Home.File("dotnet", $"""
            #!/bin/sh
            [ "$1" != exec ] || exec dotnet "$@"
            while [ "$1" != -- ]; do shift; done; shift
            exec {string.Join(' ', programs.Shape)} "$@"

            """);
        File.SetUnixFileMode(dotnet, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string file = swarm.Home.File("shape.cs", "");
        (await RunAsync()).AssertSuccess();
        (await RunAsync()).AssertSuccess();
        Assert.Single(swarm.Executions());

        (await RunAsync("--no-reuse")).AssertSuccess();
        Assert.Equal(2, swarm.Executions().Count);

        async Task<CommandResult> RunAsync(params string[] flags)
        {
            await using ChildProgram run = swarm.Home.Start(
                ["campaign", "run", file, "--agent", "solo", .. flags, .. shape],
                new KeyValuePair<string, string?>("DOTNET_HOST_PATH", dotnet));
            return await run.WaitAsync(s_limit);
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_canceled_campaign_ends_its_programs()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        string id = await swarm.DispatchAsync(
            "solo", "stop", "--bash", "long", $"{swarm.RecordExecution}; {swarm.WaitFor("never")}", "--noop", "later",
            "--after", "long");
        CampaignWatcher watcher = swarm.Watch(id, "solo");
        await swarm.WaitForRunsAsync("long", 1);
        (await swarm.RunAsync("campaign", "cancel", id)).AssertSuccess();
        Assert.Equal(5, (await watcher.WaitForExitAsync(s_limit)).ExitCode);

        HashSet<int> daemons = [swarm.Founder.ProcessId, swarm.Founder.BrokerProcessId];
        await Until.HoldsAsync(
            () => swarm.Home.ProcessIds().All(daemons.Contains), s_limit,
                "the program of the canceled activity is gone");
    }

    [RequiresTool("nats-server")]
    public async Task A_deadline_ends_an_activity_and_gives_its_own_exit_code()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        string id = await swarm.DispatchAsync(
            "solo", "late", "--bash", "slow", swarm.WaitFor("never"), "--within", "0.5");
        CampaignWatcher watcher = swarm.Watch(id, "solo");
        Assert.Equal(6, (await watcher.WaitForExitAsync(s_limit)).ExitCode);
        Assert.Equal("TimedOut", (await swarm.WaitForEndAsync(id, "solo")).CodeOf("slow"));
    }

    [RequiresTool("nats-server")]
    public async Task An_agent_drains_and_takes_work_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        (await swarm.RunAsync("agent", "drain", "solo")).AssertSuccess();
        Assert.Equal("draining", (await swarm.JsonAsync("agent", "status", "solo")).GetProperty("state").GetString());
        string id = await swarm.DispatchAsync("solo", "patient", "--bash", "one", swarm.RecordExecution);
        CampaignWatcher watcher = swarm.Watch(id, "solo");
        await watcher.WaitForChangeAsync(change => change.Activity == "one", s_limit, "the activity is queued");
        Assert.Empty(swarm.Executions());

        (await swarm.RunAsync("agent", "drain", "solo", "--resume")).AssertSuccess();
        (await watcher.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.Equal(["one 1 solo"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task An_agent_name_is_unique_and_a_stopped_agent_leaves_nothing_behind()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        (await swarm.Home.RunAsync("agent", "start", "--name", "solo", "--port", "0"))
            .AssertRefused(78, "is already running", "--name");
        (await swarm.Home.RunAsync("agent", "start", "--name", "solo", "--port", "0", "--detach"))
            .AssertRefused(78, "is already running");
        UnixFileMode mode = File.GetUnixFileMode(Path.Combine(swarm.Home.Folder, "run", "swarm", "solo.sock"));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode);

        (await swarm.RunAsync("agent", "stop", "solo")).AssertSuccess();
        Assert.Equal(0, (await swarm.Founder.WaitForExitAsync(s_limit)).ExitCode);
        await Until.HoldsAsync(() => swarm.Home.ProcessIds().Count == 0, s_limit, "the broker is gone too");
        Assert.False(File.Exists(Path.Combine(swarm.Home.Folder, "run", "swarm", "solo.sock")));
    }

    [RequiresTool("nats-server")]
    public async Task A_restarted_agent_continues_its_campaigns()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        string id = await swarm.DispatchAsync(
            "solo", "again", "--bash", "first", swarm.RecordExecution, "--bash", "gated",
                $"{swarm.RecordExecution}; {swarm.WaitFor("go")}",
            "--after", "first");
        await swarm.WaitForRunsAsync("gated", 1);
        await swarm.Founder.KillAsync();
        swarm.Open("go");
        await swarm.Founder.StartAsync();

        CampaignJson facts = await swarm.WaitForEndAsync(id, "solo");
        Assert.Equal("Completed", facts.State);
        Assert.Single(swarm.Executions(), "first 1 solo");
    }

    [RequiresTool("nats-server")]
    public async Task A_detached_agent_writes_its_log_and_stops_when_asked()
    {
        await using TestHome home = new();
        CommandResult started = await home.RunAsync(
            "agent", "start", "--name", "back", "--port", "0", "--detach", "--output", "json");
        Assert.Equal("back", started.AssertSuccess().Json.GetProperty("agent").GetString());
        (await home.RunAsync("campaign", "list")).AssertSuccess();
        Assert.Contains("ready", (await home.RunAsync("agent", "logs", "back")).AssertSuccess().Output,
            StringComparison.Ordinal);
        (await home.RunAsync("agent", "stop", "back")).AssertSuccess();
        await Until.HoldsAsync(() => home.ProcessIds().Count == 0, s_limit, "nothing is left");
    }
}
