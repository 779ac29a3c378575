using System.Net;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A single agent is started, drained, stopped and restarted.</summary>
public sealed class AgentLifecycleTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    // Some daemons ignore SIGCHLD, and their children inherit that.
    [RequiresTool("nats-server", "env")]
    [Trait("Tier", "Full")]
    public async Task A_failure_is_detected_when_the_agent_inherits_an_ignored_SIGCHLD()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("solo", new AgentLaunchOptions(["env", "--ignore-signal=CHLD"], [], []));
        await swarm.WaitForCommonViewAsync("solo");

        string id = await swarm.DispatchAsync("solo", "deaf", "--bash", "fail", "sleep 1; exit 3");

        Assert.Equal("Failed", (await swarm.WaitForEndAsync(id, "solo")).StateOf("fail"));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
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
    [Trait("Tier", "Full")]
    public async Task No_other_test_can_get_the_ports_of_a_killed_host()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "solo");
        int[] ports = [IPEndPoint.Parse(swarm.Founder.Endpoint).Port, swarm.Founder.BrokerPort];

        await swarm.Founder.KillHostAsync();

        await Until.HoldsAsync(
            () => ports.All(port => File.ReadAllText("/proc/net/unix").Contains($"@swarm-port-{port}\n")),
            s_limit,
            "the test's home has claimed the ports");
        Assert.All(ports, port => Assert.False(PortClaim.TryTake(port)));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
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
    [Trait("Tier", "Full")]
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
    [Trait("Tier", "Full")]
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
