using System.Diagnostics;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Tests;

namespace Swarm.Benchmarks.Activities;

/// <summary>A swarm of real agents on loopback, from the built <c>swarm</c> command, with a durable broker.</summary>
internal sealed class BenchSwarm : IAsyncDisposable
{
    private const int Stop = 19;

    // The log event id of a view change.
    private const string View = "[1023] ";

    private static readonly TimeSpan s_formTimeout = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    private readonly string _folder = Directory.CreateTempSubdirectory("swb-").FullName;
    private readonly string _program;
    private readonly (string Name, string Value)[] _variables;
    private readonly List<Process> _daemons = [];
    private readonly List<int> _pids = [];
    private int _port;

    private BenchSwarm(string program, (string Name, string Value)[] variables) =>
        (_program, _variables) = (program, variables);

    /// <summary>The repository's folder for build output.</summary>
    internal static string Artifacts { get; } =
        Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", ".."));

    /// <summary>A temporary folder that is deleted with the swarm.</summary>
    internal string Folder => _folder;

    internal SwarmClient Client { get; private set; } = null!;

    /// <summary>The first agent, which also runs the broker.</summary>
    internal int FirstPid => _daemons[0].Id;

    /// <summary>The agent that was started last.</summary>
    internal int LastPid => _daemons[^1].Id;

    /// <summary>Starts agents with the given environment variables and waits until all are members.</summary>
    internal static Task<BenchSwarm> StartAsync(
        int agents, CancellationToken ct, params (string Name, string Value)[] variables) =>
        StartAsync(Program(), agents, ct, variables);

    /// <summary>The same with another build of the command.</summary>
    internal static async Task<BenchSwarm> StartAsync(
        string program, int agents, CancellationToken ct, params (string Name, string Value)[] variables)
    {
        BenchSwarm swarm = new(program, variables);
        try
        {
            await swarm.FormAsync(agents, ct);
            return swarm;
        }
        catch
        {
            await swarm.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts agents, each of which then holds a replica of the log.</summary>
    internal static async Task<BenchSwarm> StartReplicatedAsync(int agents, CancellationToken ct)
    {
        BenchSwarm swarm = await StartAsync(
            agents, ct, ("SWARM_BROKER__EXECUTABLE", Path.Combine(Artifacts, "tools", "nats-2.15", "nats-server")));
        try
        {
            await swarm.CommandAsync(["pool", "replicate", .. Enumerable.Range(0, agents).Select(i => $"a{i}")], ct);
            swarm.FindProcesses();
            return swarm;
        }
        catch
        {
            await swarm.DisposeAsync();
            throw;
        }
    }

    /// <summary>Connects to an agent by its index.</summary>
    internal SwarmClient ConnectTo(int agent) =>
        SwarmClient.Connect([AgentAddress.OfSocket($"a{agent}", SocketOf($"a{agent}"))]);

    /// <summary>The root of an agent.</summary>
    internal string RootOf(int agent) => Path.Combine(_folder, "state", "swarm", $"a{agent}", "data");

    /// <summary>Processor seconds of all daemons, their broker, and the programs they ran.</summary>
    internal double CpuSeconds()
    {
        // The keeper, which is the programs' parent, starts with the first of them.
        FindProcesses();
        return ProcessTimes.CpuSeconds(_pids);
    }

    /// <summary>Runs a campaign.</summary>
    /// <returns>The seconds from dispatch until its completion was observed.</returns>
    internal async Task<double> RunAsync(Campaign campaign, CancellationToken ct)
    {
        long start = Stopwatch.GetTimestamp();
        CampaignRun run = await campaign.DispatchAsync(Client, ct);
        await RequireSuccessAsync(run, ct);
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    /// <summary>Waits for a campaign as its program would.</summary>
    internal static async Task RequireSuccessAsync(CampaignRun run, CancellationToken ct)
    {
        if (await run.Completion.WaitAsync(ct) is { Succeeded: false } result)
        {
            throw new InvalidOperationException($"campaign {run.Id} ended {result.State}: {result.RootCause}");
        }
    }

    /// <summary>Runs and times <c>swarm</c>, connected to the first agent.</summary>
    internal Task<Trial> CommandAsync(IEnumerable<string> arguments, CancellationToken ct) => ToolBaselines.ScriptAsync(
        1,
        $"XDG_RUNTIME_DIR='{_folder}/run' '{_program}' '{string.Join("' '", arguments)}' --agent a0 "
        + $">'{_folder}/command.log' 2>&1",
        ct);

    public async ValueTask DisposeAsync()
    {
        Client?.Dispose();
        foreach (Process daemon in Enumerable.Reverse(_daemons))
        {
            int[] children = [.. ProcessTimes.ChildrenOf(daemon.Id)];
            daemon.Kill();
            await daemon.WaitForExitAsync(CancellationToken.None);
            daemon.Dispose();
            foreach (int child in children)
            {
                await EndAsync(child);
            }
        }

        Directory.Delete(_folder, recursive: true);
    }

    private static async Task EndAsync(int pid)
    {
        try
        {
            using Process child = Process.GetProcessById(pid);
            child.Kill();
            await child.WaitForExitAsync(CancellationToken.None);
        }
        catch (ArgumentException)
        {
            // It has already exited.
        }
    }

    private async Task FormAsync(int agents, CancellationToken ct)
    {
        string secret = Path.Combine(_folder, "secret");
        File.WriteAllBytes(secret, System.Security.Cryptography.RandomNumberGenerator.GetBytes(32));
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        int first = _port = LoopbackPort.Reserve();
        _daemons.Add(Start("a0", first, secret, null));
        Client = ConnectTo(0);
        await MembersAsync(1, ct);
        for (int i = 1; i < agents; i++)
        {
            // One at a time: the broker reloads its user list for each joiner, and does not respond meanwhile.
            _daemons.Add(Start($"a{i}", LoopbackPort.Reserve(), secret, $"127.0.0.1:{first}"));
            await MembersAsync(i + 1, ct);
        }

        FindProcesses();
    }

    private void FindProcesses()
    {
        ILookup<int, int> children = ProcessTimes.ByParent();
        _pids.Clear();
        _pids.AddRange(_daemons.SelectMany(daemon => children[daemon.Id].Prepend(daemon.Id)));
    }

    /// <summary>
    /// Starts more agents while the first is suspended, and resumes it when all are waiting, so that they join at once.
    /// </summary>
    /// <returns>The time from the resumption until all were members.</returns>
    internal async Task<TimeSpan> JoinAtOnceAsync(int agents, CancellationToken ct)
    {
        const int Continue = 18;
        Signal(FirstPid, Stop);
        for (int i = 0; i < agents; i++)
        {
            _daemons.Add(Start(
                $"a{_daemons.Count}", LoopbackPort.Reserve(), Path.Combine(_folder, "secret"),
                $"127.0.0.1:{_port} --set peers.introductionLimit=00:05:00"));
        }

        // Waiting agents use no CPU.
        int[] pids = [.. _daemons.Select(daemon => daemon.Id)];
        for (double before = -1; ProcessTimes.CpuSeconds(pids) - before > 0.1 * agents / 10;)
        {
            before = ProcessTimes.CpuSeconds(pids);
            await Task.Delay(TimeSpan.FromSeconds(1), ct);
        }

        long began = Stopwatch.GetTimestamp();
        Signal(FirstPid, Continue);
        await MembersAsync(_daemons.Count, ct);
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>Starts one more agent, and returns the time until it is a member.</summary>
    internal async Task<TimeSpan> JoinAsync(CancellationToken ct)
    {
        long began = Stopwatch.GetTimestamp();
        _daemons.Add(StartJoiner(_daemons.Count));
        await WhenReadyAsync(_daemons.Count - 1, ct);
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>
    /// Stops the agent that was started last, and waits until it has left. It can then join again with its state.
    /// </summary>
    internal async Task StopLastAsync(bool keepsState, CancellationToken ct)
    {
        const int Terminate = 15;
        using Process last = _daemons[^1];
        Signal(last.Id, Terminate);
        await last.WaitForExitAsync(ct);
        _daemons.RemoveAt(_daemons.Count - 1);
        await MembersAsync(_daemons.Count, ct);
        if (!keepsState)
        {
            // It keeps its identity, which the swarm has on record.
            File.Delete(Path.Combine(RootOf(_daemons.Count), "..", "checkpoints"));
            if (new DirectoryInfo(Path.Combine(RootOf(_daemons.Count), "..", "catalog")) is { Exists: true } catalog)
            {
                catalog.Delete(recursive: true);
            }
        }
    }

    /// <summary>Kills the agents that were started last, with their programs, and returns their names.</summary>
    internal string[] KillLast(int agents)
    {
        // One command, because on a loaded host each takes seconds.
        ILookup<int, int> children = ProcessTimes.ByParent();
        IEnumerable<int> TreeOf(int pid) => children[pid].SelectMany(TreeOf).Prepend(pid);
        List<Process> victims = _daemons[^agents..];
        using Process kill = Process.Start(
            "kill", ["-KILL", .. victims.SelectMany(victim => TreeOf(victim.Id)).Select(pid => $"{pid}")]);
        kill.WaitForExit();
        foreach (Process victim in victims)
        {
            _daemons.Remove(victim);
            victim.Dispose();
        }

        return [.. Enumerable.Range(_daemons.Count, agents).Select(index => $"a{index}")];
    }

    private Process StartJoiner(int index) =>
        Start($"a{index}", LoopbackPort.Reserve(), Path.Combine(_folder, "secret"), $"127.0.0.1:{_port}");

    private async Task WhenReadyAsync(int index, CancellationToken ct)
    {
        while (!File.Exists(SocketOf($"a{index}")))
        {
            await Task.Delay(s_pollInterval, ct);
        }

        await MembersAsync(index + 1, ct);
    }

    /// <summary>What the first agent logged.</summary>
    internal IEnumerable<string> FirstLog() => File.ReadLines(Path.Combine(_folder, "a0.log"));

    /// <summary>The members of each view that the first agent has logged, as <c>NAME@INCARNATION</c>.</summary>
    internal List<string[]> ReadViews() =>
    [
        .. FirstLog().Where(line => line.Contains(View))
            .Select(line => Array.FindAll(line.Split(' ', ','), word => word.Contains('@'))),
    ];

    private static void Signal(int pid, int signal)
    {
        using Process kill = Process.Start("kill", [$"-{signal}", $"{pid}"]);
        kill.WaitForExit();
    }

    /// <summary>Waits until the swarm has the given number of members.</summary>
    internal async Task MembersAsync(int wanted, CancellationToken ct)
    {
        long start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < s_formTimeout)
        {
            try
            {
                if ((await Client.StatusAsync(ct)).State == "ready"
                    && (await Client.AgentsAsync(cancellationToken: ct)).Agents.Count(agent =>
                        agent.State is "self" or "member") == wanted)
                {
                    return;
                }
            }
            catch (SwarmException)
            {
                // It is not listening yet.
            }

            if (_daemons.Find(daemon => daemon.HasExited) is { } ended)
            {
                throw new InvalidOperationException(
                    $"a daemon ended with code {ended.ExitCode}; its log:\n{Tail(ended)}");
            }

            await Task.Delay(s_pollInterval * (1 + (wanted / 8)), ct);
        }

        throw new TimeoutException($"{wanted} daemons did not become one swarm in {s_formTimeout.TotalSeconds} s");
    }

    private string Tail(Process daemon) =>
        string.Join('\n', File.ReadLines(Path.Combine(_folder, $"a{_daemons.IndexOf(daemon)}.log")).TakeLast(5));

    private Process Start(string name, int port, string secret, string? join)
    {
        string joining = join is null ? "" : $" --join {join}";
        string log = Path.Combine(_folder, name + ".log");
        ProcessStartInfo start = new("/bin/sh")
        {
            ArgumentList =
            {
                "-c",
                $"exec '{_program}' agent start --name {name} --port {port} "
                + $"--secret-file '{secret}'{joining} >'{log}' 2>&1",
            },
            Environment =
            {
                ["XDG_STATE_HOME"] = Path.Combine(_folder, "state"), ["XDG_RUNTIME_DIR"] = Path.Combine(_folder, "run"),
            },
        };
        Directory.CreateDirectory(Path.Combine(_folder, "run"));
        foreach ((string variable, string value) in _variables)
        {
            start.Environment[variable] = value;
        }

        return Process.Start(start)!;
    }

    internal string SocketOf(string agent) => Path.Combine(_folder, "run", "swarm", $"{agent}.sock");

    // As bench.sh publishes it.
    internal static string Program()
    {
        string path = Path.Combine(Artifacts, "swarm", "swarm");
        return File.Exists(path) ? path : throw new FileNotFoundException(
            $"{path} is missing: scripts/publish.sh artifacts/swarm --native");
    }
}
