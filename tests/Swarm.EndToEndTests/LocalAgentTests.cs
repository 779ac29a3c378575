using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The life cycle of the private agent behind <c>--local</c>.</summary>
public sealed class LocalAgentTests : IAsyncLifetime
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    private readonly List<KeyValuePair<string, string?>> _variables = [];

    private TestHome Home { get; } = new();

    private string State => Assert.Single(Directory.GetDirectories(Home.StateOf("_local")));

    public ValueTask InitializeAsync()
    {
        // Probing for the tools of the other plugins is most of the CPU time of a start.
        _variables.AddRange([new("SWARM_PLUGINS", "noop"), new("XDG_CONFIG_HOME", Home.File("config"))]);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_run_leaves_no_process_and_its_results_last_whatever_is_set_for_other_agents()
    {
        _variables.AddRange(
        [
            new("SWARM_AGENT", "absent"), new("SWARM_NAME", "other"), new("SWARM_STATE", Home.File("other")),
            new("SWARM_FABRIC__ROOT", Home.File("other")),
        ]);
        (await RunAsync("ca", "init")).AssertSuccess();

        (await RunAsync("campaign", "run", Campaign("first", 0), "--local")).AssertSuccess();

        Assert.Empty(Home.ProcessIds());
        Assert.False(Directory.Exists(Home.File("other")));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(State));

        // Another program may take the broker's port while the agent is stopped.
        using TcpListener squatter = new(IPAddress.Loopback, int.Parse(File.ReadAllText($"{State}/broker/port")));
        squatter.Start();
        (await RunAsync("data", "get", "first/work", Home.File("result"), "--local")).AssertSuccess();
        Assert.Equal(50, new FileInfo(Home.File("result")).Length);
        (await RunAsync("campaign", "show", "frist", "--local")).AssertRefused(4, "'swarm campaign list --local'");
        (await RunAsync("agent", "status", "--local")).AssertRefused(3, "not running", State);
        Assert.Empty(Home.ProcessIds());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Concurrent_runs_share_one_hidden_agent_that_a_detached_campaign_keeps_running()
    {
        await using ChildProgram slow = Start("campaign", "run", Campaign("slow", 3600), "--local", "--id", "slow-1");
        CommandResult[] quick = await Task.WhenAll(Enumerable.Range(0, 2).Select(
            i => RunAsync("campaign", "run", Campaign($"quick{i}", 0), "--local")));
        await HasStartedAsync(slow);
        int agent = await AgentProcessAsync();

        Assert.All(quick, run => run.AssertSuccess());
        (await RunAsync("campaign", "list")).AssertRefused(3, "No agent runs", "--local");
        (await RunAsync("campaign", "list", "--agent", "localhost")).AssertRefused(3, "No agent answers");

        Signals.Interrupt(slow.ProcessId);
        CommandResult detached = await slow.WaitAsync(s_limit);
        Assert.Equal(130, detached.ExitCode);
        Assert.Contains("swarm campaign cancel slow-1 --local", detached.Error, StringComparison.Ordinal);
        Assert.Contains("keeps running for campaign slow-1", detached.Error, StringComparison.Ordinal);

        JsonElement all = (await RunAsync("campaign", "list", "--local", "-o", "json")).AssertSuccess().Json;
        Assert.Equal(
            ["quick0 Completed", "quick1 Completed", "slow Running"],
            all.EnumerateArray().Select(one => $"{one.GetProperty("name")} {one.GetProperty("state")}").Order());
        Assert.Equal(agent, await AgentProcessAsync());
        (await RunAsync("campaign", "cancel", "slow-1", "--local")).AssertSuccess();
        await IsGoneAsync();
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_run_that_Ctrl_C_cancels_keeps_its_run_time_although_the_agent_stops()
    {
        await using ChildProgram run =
            Start("campaign", "run", Campaign("slow", 3600), "--local", "--cancel-on-exit");
        await HasStartedAsync(run);

        Signals.Interrupt(run.ProcessId);
        await run.WaitAsync(s_limit);
        await IsGoneAsync();

        JsonElement work =
            (await RunAsync("activity", "list", "last", "--local", "-o", "json")).AssertSuccess().Json[0];
        Assert.Equal("Canceled", work.GetProperty("state").GetString());
        Assert.True(work.GetProperty("ranMicros").GetInt64() > 0, $"{work}");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_agent_of_a_killed_command_finishes_the_campaign_and_stops_by_itself()
    {
        await using ChildProgram run = Start("campaign", "run", Campaign("orphan", 3), "--local");
        await HasStartedAsync(run);

        await run.KillAsync();

        await IsGoneAsync();
        Assert.Equal(50, new FileInfo(Assert.Single(
            Directory.GetFiles($"{State}/data/campaigns", "result", SearchOption.AllDirectories))).Length);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_next_command_recovers_from_a_killed_agent_and_stop_leaves_a_campaign_for_later()
    {
        await using ChildProgram run = Start("campaign", "run", Campaign("slow", 3600), "--local");
        await HasStartedAsync(run);
        int agent = await AgentProcessAsync();
        await run.KillAsync();
        Signals.Kill(agent);
        await Until.HoldsAsync(() => !Home.ProcessIds().Contains(agent), s_limit, "the agent is gone");

        CommandResult shown = (await RunAsync("campaign", "show", "slow", "--local", "-o", "json")).AssertSuccess();

        Assert.Equal("Running", shown.Json.GetProperty("state").GetString());
        Assert.Contains("swarm agent stop --local", shown.Error, StringComparison.Ordinal);
        (await RunAsync("agent", "stop", "--local", "--grace", "0")).AssertSuccess();
        Assert.Empty(Home.ProcessIds());
        Assert.Contains(
            "stopping", (await RunAsync("agent", "logs", "--local")).AssertSuccess().Output, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_run_starts_its_killed_agent_again_and_completes()
    {
        await using ChildProgram run = Start("campaign", "run", Campaign("slow", 5), "--local");
        await HasStartedAsync(run);

        Signals.Kill(int.Parse(File.ReadAllText($"{State}/agent.pid").Split(' ')[0]));

        Assert.Contains("Starting it again", (await run.WaitAsync(s_limit)).AssertSuccess().Error);
        Assert.Empty(Home.ProcessIds());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_run_says_that_it_waits_for_its_stopped_agent()
    {
        await using ChildProgram run = Start("campaign", "run", Campaign("slow", 3600), "--local");
        await HasStartedAsync(run);

        (await RunAsync("agent", "stop", "--local", "--grace", "0")).AssertSuccess();

        await Until.HoldsAsync(
            () => run.Error.Any(line => line.Contains("does not answer", StringComparison.Ordinal)), s_limit, "a note");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_run_says_that_its_agent_was_stopped()
    {
        await using ChildProgram run = Start("campaign", "run", Campaign("slow", 3600), "--local");
        await HasStartedAsync(run);

        (await RunAsync("agent", "stop", "--local", "--now")).AssertSuccess();

        await Until.HoldsAsync(
            () => run.Error.Any(line => line.Contains("was stopped. '", StringComparison.Ordinal)), s_limit, "a note");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_run_gives_up_when_its_agent_has_died_four_times()
    {
        await using ChildProgram run = Start("campaign", "run", Campaign("slow", 3600), "--local");
        await HasStartedAsync(run);
        string killed = "";
        string Pid() => File.ReadAllText($"{State}/agent.pid").Split(' ')[0];

        for (int kills = 0; kills < 4; kills++)
        {
            await Until.HoldsAsync(() => Pid() is [_, ..] pid && pid != killed, s_limit, "a new agent starts");
            killed = $"{await AgentProcessWhenReadyAsync()}";
            Signals.Kill(int.Parse(killed));
        }

        CommandResult ended = await run.WaitAsync(s_limit);
        Assert.Equal(3, ended.ExitCode);
        Assert.Contains("ended unexpectedly 4 times", ended.Error, StringComparison.Ordinal);

        async Task<int> AgentProcessWhenReadyAsync()
        {
            (await RunAsync("campaign", "list", "--local")).AssertSuccess();
            return int.Parse(Pid());
        }
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task State_in_memory_under_a_path_too_long_for_a_socket_gives_a_warning_and_a_result()
    {
        string memory = $"/dev/shm/{Path.GetFileName(Home.Folder)}";
        string temporary = Directory.CreateDirectory(Home.File("tmp")).FullName;
        _variables.AddRange(
        [
            new("XDG_STATE_HOME", Path.Combine(memory, new string('x', 120))), new("TMPDIR", temporary),
        ]);
        try
        {
            CommandResult run = (await RunAsync("campaign", "run", Campaign("volatile", 0), "--local")).AssertSuccess();

            Assert.Contains(
                "Warning: the local agent's state may not be durable", run.Error, StringComparison.Ordinal);
            Assert.Contains("Completed", run.Output, StringComparison.Ordinal);
            Assert.Empty(Directory.GetDirectories(temporary));
        }
        finally
        {
            await Processes.EndAsync(Home.Folder);
            Directory.Delete(memory, recursive: true);
        }
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_file_in_the_current_folder_is_not_run_in_place_of_a_tool()
    {
        foreach (string tool in (string[])["dotnet", "setsid", "nats-server", "rm", "sh"])
        {
            File.SetUnixFileMode(
                Home.File(tool, $"#!/bin/sh\necho {tool} >> {Home.File("ran")}\n"),
                UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        // The build property makes it look for dotnet.
        string hello = Path.Combine(SwarmBinary.Repository, "campaigns", "hello", "campaign.cs");
        await using ChildProgram run = Home.Start(
            ["campaign", "run", hello, "--local", "--results", "out"],
            [new("DOTNET_HOST_PATH", null), new("LangVersion", "14"), .. TestPrograms.BuildVariables]);
        (await run.WaitAsync(TimeSpan.FromMinutes(2))).AssertSuccess();
        _variables.Add(new("PATH", $":.:state/..:{Environment.GetEnvironmentVariable("PATH")}"));
        await using ChildProgram dotted =
            Home.Start(["campaign", "run", Campaign("dotted", 0), "--local"], [.. _variables]);
        (await dotted.WaitAsync(s_limit)).AssertSuccess();
        await Home.RunAsync("agent", "doctor", "--port", "0");

        Assert.Equal("HELLO, SWARM\n", File.ReadAllText(Home.File("out/loud.txt")));
        Assert.False(File.Exists(Home.File("ran")));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Each_run_and_retry_has_its_own_path_and_all_have_one_locale()
    {
        string file = Home.File("p.cs", """
            var campaign = new Swarm.Sdk.Campaign("paths");
            var step = campaign.Step("v").Bash("tool > v; echo $LANG ${LC_NUMERIC-} >> v").Writes("v").Repeatable();
            if (args.Length > 0) step.After(campaign.Approval("hold"));
            await campaign.DispatchAsync();
            """);
        Home.Script("old/tool", "echo old");
        Home.Script("new/tool", "echo new");
        _variables.AddRange([new("SWARM_PLUGINS", null), new("LANG", "POSIX"), new("LC_NUMERIC", "POSIX")]);
        Use("old");
        (await RunAsync("campaign", "run", file, "--local", "--detach", "--id", "held", "--", "hold")).AssertSuccess();

        Use("new");
        _variables.AddRange([new("OMP_NUM_THREADS", "3"), new("TZ", "XYZ5")]);
        CommandResult second = (await RunAsync("campaign", "run", file, "--local")).AssertSuccess();
        Assert.Equal("new\nC.UTF-8\n", await ResultOfAsync("last"));
        Assert.Contains("do not inherit OMP_NUM_THREADS", second.Error, StringComparison.Ordinal);
        Assert.Contains("get TZ from the shell that started", second.Error, StringComparison.Ordinal);

        Use("none");
        Assert.Equal(1, (await RunAsync("campaign", "run", file, "--local")).ExitCode);
        Use("new");
        (await RunAsync("campaign", "retry", "last", "--local")).AssertSuccess();
        Assert.Equal("new\nC.UTF-8\n", await ResultOfAsync("last"));

        (await RunAsync("agent", "stop", "--local", "--now")).AssertSuccess();
        (await RunAsync("activity", "approve", "held/hold", "--local")).AssertSuccess();
        Assert.Equal("old\nC.UTF-8\n", await ResultOfAsync("held"));
        Assert.Empty(Directory.GetFiles($"{State}/paths"));

        // A locale that the operator passes on prevents the reuse of these results.
        _variables.Add(new("SWARM_EXECUTION__PASSENVIRONMENT", "LANG"));
        (await RunAsync("campaign", "run", file, "--local", "--results", "out")).AssertSuccess();
        Assert.Equal("new\nPOSIX\n", File.ReadAllText(Home.File("out/v/v")));

        void Use(string tools) =>
            _variables.Add(new("PATH", $"{Home.File(tools)}:{Environment.GetEnvironmentVariable("PATH")}"));

        async Task<string> ResultOfAsync(string campaign)
        {
            (await RunAsync("campaign", "watch", campaign, "--local")).AssertSuccess();
            (await RunAsync("data", "get", $"{campaign}/v/v", Home.File("v"), "--local")).AssertSuccess();
            return File.ReadAllText(Home.File("v"));
        }
    }

    [Fact]
    public async Task A_missing_broker_is_named_with_its_package()
    {
        _variables.Add(new("SWARM_BROKER__EXECUTABLE", Home.File("nats-server")));

        CommandResult run = await RunAsync("campaign", "run", Campaign("first", 0), "--local");

        run.AssertRefused(78, "The local agent did not start", "install.sh");
        Assert.DoesNotContain("pool.url", run.Error, StringComparison.Ordinal);
        Assert.Empty(Home.ProcessIds());
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task The_resident_compiler_keeps_no_pipe_open_and_a_program_never_runs_without_its_agent()
    {
        string file = Home.File("p.cs", """
            File.AppendAllText("ran", "once");
            var campaign = new Swarm.Sdk.Campaign("early");
            campaign.Noop("a");
            await campaign.DispatchAsync();
            """);
        _variables.AddRange(
            [new("XDG_CACHE_HOME", Home.File("cache")), new("SWARM_BROKER__EXECUTABLE", Home.File("nats-server"))]);
        AgentLaunchOptions piped = new(["bash", "-o", "pipefail", "-c", "\"$@\" 3>&1 | cat", "-"], [.. _variables], []);
        await using ChildProgram plan = Home.Start(piped, ["campaign", "plan", file]);
        (await plan.WaitAsync(s_limit)).AssertSuccess();
        Assert.Single(Directory.GetFileSystemEntries(Home.File("cache/swarm/compilers")));

        (await RunAsync("campaign", "run", file, "--local")).AssertRefused(78, "The local agent did not start");

        Assert.Equal("once", File.ReadAllText(Home.File("ran")));
        Assert.Empty(Home.ProcessIds());
    }

    private static Task HasStartedAsync(ChildProgram run) => Until.HoldsAsync(
        () => run.Error.Any(line => line.Contains("work Running", StringComparison.Ordinal)), s_limit, "the work runs");

    private Task IsGoneAsync() => Until.HoldsAsync(() => Home.ProcessIds().Count == 0, s_limit, "the agent stops");

    private async Task<int> AgentProcessAsync() =>
        (await RunAsync("agent", "status", "--local", "-o", "json")).AssertSuccess().Json.GetProperty("processId")
            .GetInt32();

    private string Campaign(string name, int seconds) => Home.File($"{name}.json", WorkflowText.Waiting(name, seconds));

    // A test run in the background of a shell ignores SIGINT, and so would the command.
    private ChildProgram Start(params string[] arguments) =>
        Home.Start(new AgentLaunchOptions(["env", "--default-signal=INT"], _variables, []), arguments);

    private async Task<CommandResult> RunAsync(params string[] arguments)
    {
        await using ChildProgram program = Start(arguments);
        return await program.WaitAsync(s_limit);
    }
}
