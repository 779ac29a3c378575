using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>How an agent, its broker and its log follower behave when the other side is gone.</summary>
[Trait("Tier", "Full")]
public sealed class DaemonTests : IAsyncLifetime
{
    private const UnixFileMode Program = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    private readonly TestHome _home = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _home.DisposeAsync();

    [RequiresTool("nats-server")]
    public async Task A_joiner_waits_for_an_unreachable_broker_and_does_not_report_a_host_error()
    {
        string broker = Broker($"exec {RequiresToolAttribute.Find("nats-server")} \"$@\"");
        await using TestAgent founder = new(_home, "founder");
        await founder.StartAsync("--set", $"broker.executable={broker}");
        string[] join =
            ["--join", founder.Endpoint, "--secret-file", Path.Combine(founder.StateFolder, "swarm.secret")];
        File.Move(broker, $"{broker}.away");
        Signals.Kill(founder.BrokerProcessId);

        await using TestAgent timedOut = new(_home, "vain");
        timedOut.Launch(join);

        // On a busy host it tries for up to ten times its usual 15 s.
        Assert.Equal(3, (await timedOut.WaitForExitAsync(s_limit + TimeSpan.FromSeconds(150))).ExitCode);

        await using TestAgent patient = new(_home, "patient");
        patient.Launch(join);
        string users = Path.Combine(founder.StateFolder, "broker", "users.jsonl");
        await Until.HoldsAsync(
            () => patient.HasExited || File.ReadAllText(users).Contains("patient", StringComparison.Ordinal), s_limit,
            "the founder has let it in");
        File.Move($"{broker}.away", broker);
        await patient.ReadyAsync();
    }

    [RequiresTool("nats-server")]
    public Task A_detached_agent_is_found_after_its_user_has_logged_out() => LogOutAsync(_home.StateOf("hpc"));

    [RequiresTool("nats-server")]
    public Task It_is_also_found_with_another_state_folder() => LogOutAsync(_home.File("scratch"));

    [RequiresTool("nats-server")]
    public async Task A_founder_says_so_is_healthy_and_rotates_its_log_while_it_runs()
    {
        CommandResult start = await _home.RunAsync("agent", "start", "-d", "--name", "a", "--port", "0");
        Assert.Contains("has founded a new swarm", start.AssertSuccess().Error, StringComparison.Ordinal);
        string log = $"{_home.StateOf("a")}/agent.log";
        await File.AppendAllBytesAsync(log, new byte[17 << 20]);

        Assert.Matches("swarm +healthy", (await _home.RunAsync("status")).AssertSuccess().Output);
        await Until.HoldsAsync(() => File.Exists($"{log}.1") && File.Exists(log), s_limit, "the log is rotated");
        (await StopAsync("a")).AssertSuccess();

        Assert.Contains("stopping", File.ReadAllText(log), StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task An_immediate_stop_still_stops_the_broker()
    {
        await using TestAgent solo = new(_home, "solo");
        await solo.StartAsync();
        Signals.Stop(solo.BrokerProcessId);

        (await StopAsync("solo", "--now", "--with-broker")).AssertSuccess();

        Assert.Empty(_home.ProcessIds());
    }

    [RequiresTool("nats-server")]
    public async Task The_broker_of_a_killed_agent_is_reported_unless_it_is_stopped_too()
    {
        await using TestAgent one = new(_home, "one");
        await using TestAgent other = new(_home, "other");
        await one.StartAsync();
        await other.StartAsync();
        int broker = one.BrokerProcessId;
        Signals.Stop(one.ProcessId);
        Signals.Stop(other.ProcessId);

        CommandResult[] stops =
            await Task.WhenAll(StopAsync("one", "--now"), StopAsync("other", "--now", "--with-broker"));

        Assert.Contains($"process {broker}", stops[0].AssertSuccess().Error, StringComparison.Ordinal);
        Assert.DoesNotContain("broker", stops[1].AssertSuccess().Error, StringComparison.Ordinal);
        Assert.Equal([broker], _home.ProcessIds());
    }

    [Theory]
    [InlineData("agent", "is being stopped")]
    [InlineData("lab", "'swarm lab stop'")]
    public async Task Interrupting_a_start_leaves_no_agent_behind(string what, string hint)
    {
        string sites = _home.File("sites.csv", "site,Oslo,Rome\nOslo,0,60\nRome,60,0\n");
        string[] arguments = what == "lab" ? ["lab", "start", sites, "--agents", "1"]
            : ["agent", "start", "--name", "oslo-1", "--port", "0", "--detach"];

        // A broker that prints its version but never becomes ready.
        string broker = Broker("[ \"$1\" = --version ] && echo 'nats-server: v2.10.27' && exit\nexec sleep 600");
        await using ChildProgram start = _home.Start([.. arguments, "--set", $"broker.executable={broker}"]);
        string log = Path.Combine(_home.StateOf("oslo-1"), "broker", "broker.log");
        await Until.HoldsAsync(() => start.HasExited || File.Exists(log), s_limit, "it waits for its broker");

        Signals.Interrupt(start.ProcessId);

        (await start.WaitAsync(s_limit)).AssertRefused(130, "'oslo-1'", hint);
        await Until.HoldsAsync(() => _home.ProcessIds().Count == 0, s_limit, "nothing is left");
    }

    [RequiresTool("sh", "head")]
    public async Task Following_a_log_ends_when_the_pipe_closes()
    {
        _home.File("agent.log", "first\nsecond\n");
        string[] follow = [.. SwarmBinary.Command, "agent", "logs", "--state", _home.Folder, "--follow"];
        await using ChildProgram pipe = ChildProgram.Start(
            ["sh", "-c", "\"$@\" | head -n 1", "sh", .. follow], _home.Variables, _home.Folder);

        Assert.Equal("first", (await pipe.WaitAsync(TestHome.CommandTimeout)).AssertSuccess().Output);
    }

    private string Broker(string script)
    {
        string program = _home.File("nats-server", $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(program, Program);
        return program;
    }

    private async Task<CommandResult> StopAsync(params string[] arguments)
    {
        await using ChildProgram stop = _home.Start(["agent", "stop", .. arguments]);
        return await stop.WaitAsync(s_limit);
    }

    private async Task LogOutAsync(string state)
    {
        (await _home.RunAsync("agent", "start", "-d", "--name", "hpc", "--port", "0", "--state", state))
            .AssertSuccess();

        Directory.Delete(_home.File("run"), recursive: true);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode($"{state}/agent.sock"));
        (await _home.RunAsync("campaign", "list")).AssertSuccess();
        (await StopAsync("hpc")).AssertSuccess();
        Assert.Empty(_home.ProcessIds());
        Assert.Empty(Directory.GetFileSystemEntries(_home.Folder, "*.sock", SearchOption.AllDirectories));
    }
}
