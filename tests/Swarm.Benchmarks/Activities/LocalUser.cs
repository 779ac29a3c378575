namespace Swarm.Benchmarks.Activities;

/// <summary>An ordinary user with a new home folder, in which the built command is <c>bin/swarm</c>.</summary>
internal sealed class LocalUser
{
    private readonly CancellationToken _ct;

    private LocalUser(CancellationToken ct) => _ct = ct;

    internal string Home { get; } = Directory.CreateTempSubdirectory("swb-").FullName;

    /// <summary>Runs a measurement, and then deletes the home.</summary>
    internal static async Task WithAsync(Func<LocalUser, Task> measure, CancellationToken ct)
    {
        LocalUser user = new(ct);
        try
        {
            // That user may be unable to read the checkout.
            await user.RunAsync(
                $"cp -a '{BenchSwarm.Artifacts}/swarm' bin"
                + (Environment.IsPrivilegedProcess ? " && chown 65534 ." : ""));
            await measure(user);
        }
        finally
        {
            await ToolBaselines.ScriptAsync(1, $"chmod -R u+w '{user.Home}'; rm -r '{user.Home}'", default);
        }
    }

    internal Task WriteAsync(string name, string text) => File.WriteAllTextAsync(Path.Combine(Home, name), text, _ct);

    /// <summary>Runs a line of Bash in the home, with the benchmark's own rights.</summary>
    internal Task<Trial> RunAsync(string line) => ToolBaselines.ScriptAsync(1, $"cd '{Home}' && {line}", _ct);

    /// <summary>Makes the next local agent a new one.</summary>
    internal Task DeleteStateAsync() => RunAsync("mkdir -p state && chmod -R u+w state && rm -r state");

    /// <summary>Times a command of the user. The CPU time is the whole machine's, to include daemons.</summary>
    internal async Task<Trial> TimeAsync(string command)
    {
        string asUser = (Environment.IsPrivilegedProcess ? "setpriv --reuid 65534 --regid 65534 --clear-groups " : "")
            + "env -u XDG_CACHE_HOME -u XDG_DATA_HOME -u XDG_CONFIG_HOME "
            + $"HOME='{Home}' XDG_RUNTIME_DIR='{Home}' XDG_STATE_HOME='{Home}/state'";
        await RunAsync("sync");
        await ProcessTimes.WhenMachineIsQuietAsync(_ct);
        double before = ProcessTimes.MachineCpuSeconds();
        Trial trial = await RunAsync($"{{ {asUser} {command} >log 2>&1 || ! tail log >&2; }}");
        return trial with { CpuSeconds = ProcessTimes.MachineCpuSeconds() - before };
    }

    /// <summary>The local agent's peak resident memory during some work, which is read every 50 ms.</summary>
    internal async Task<double> PeakOfAgentAsync(Task work)
    {
        double bytes = 0;
        while (await Task.WhenAny(work, Task.Delay(TimeSpan.FromMilliseconds(50), _ct)) != work)
        {
            _ct.ThrowIfCancellationRequested();
            try
            {
                string folder = Directory.GetDirectories(Path.Combine(Home, "state", "swarm", "_local")).Single();
                int pid = int.Parse(File.ReadAllText(Path.Combine(folder, "agent.pid")).Split(' ')[0]);
                bytes = Math.Max(bytes, ProcessTimes.MemoryBytes(pid, "VmHWM"));
            }
            catch (Exception absent) when (absent is IOException or InvalidOperationException or FormatException)
            {
                // The agent has not started yet, or has ended.
            }
        }

        await work;
        return bytes > 0 ? bytes : throw new InvalidOperationException("the local agent was not seen");
    }
}
