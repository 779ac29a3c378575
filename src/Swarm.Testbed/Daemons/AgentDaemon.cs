using System.Text.RegularExpressions;

namespace Swarm.Testbed;

/// <summary>An agent daemon in its own process, across restarts.</summary>
/// <param name="name">The agent name.</param>
/// <param name="stateFolder">The agent's state folder, unless a start passes <c>--state</c>.</param>
/// <param name="start">Runs <c>swarm agent start</c> with the given flags.</param>
internal partial class AgentDaemon(string name, string stateFolder, Func<string[], ChildProgram> start)
    : IAsyncDisposable
{
    private static readonly TimeSpan s_readyTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_logTimeout = TimeSpan.FromSeconds(60);

    private readonly List<ChildProgram> _processes = [];

    internal string Name => name;

    /// <summary>The <c>host:port</c> for peers and clients.</summary>
    internal string Endpoint { get; private set; } = "";

    /// <summary>The folder for state that survives a restart.</summary>
    internal string StateFolder { get; private set; } = stateFolder;

    internal int ProcessId => Current.ProcessId;

    internal bool HasExited => Current.HasExited;

    /// <summary>The PID of the agent's broker.</summary>
    internal int BrokerProcessId => FindBroker()
        ?? throw new InvalidOperationException($"agent {name} runs no broker");

    /// <summary>The port of the agent's broker.</summary>
    internal int BrokerPort => int.Parse(File.ReadAllText(Path.Combine(StateFolder, "broker", "port")));

    /// <summary>The output of the current process.</summary>
    internal IReadOnlyList<string> Log => [.. Current.Output, .. Current.Error];

    /// <summary>The output across all restarts.</summary>
    internal IReadOnlyList<string> FullLog =>
        [.. _processes.SelectMany(process => process.Output.Concat(process.Error))];

    private ChildProgram Current => _processes[^1];

    /// <summary>Starts or restarts the agent and waits until it is ready.</summary>
    internal async Task StartAsync(params string[] flags)
    {
        Launch(flags);
        await ReadyAsync();
    }

    /// <summary>Starts the agent without waiting.</summary>
    internal void Launch(params string[] flags)
    {
        if (Array.IndexOf(flags, "--state") is >= 0 and int at)
        {
            StateFolder = flags[at + 1];
        }

        _processes.Add(start(flags));
    }

    /// <summary>Waits until the agent reports that it is ready.</summary>
    internal async Task ReadyAsync()
    {
        await Until.HoldsAsync(
            () => HasExited || FindReadyEndpoint() is not null, s_readyTimeout, $"agent {name} is ready");
        Endpoint = FindReadyEndpoint()
            ?? throw new InvalidOperationException($"agent {name} ended:\n{string.Join('\n', Log)}");
    }

    /// <summary>Waits until the current process has logged any of these fragments.</summary>
    internal Task WaitForLogAsync(params string[] anyOf) =>
        Until.HoldsAsync(
            () => Log.Any(line => anyOf.Any(fragment => line.Contains(fragment, StringComparison.Ordinal))),
            s_logTimeout,
            $"{name} says '{anyOf[0]}'");

    internal Task<CommandResult> WaitForExitAsync(TimeSpan limit) => Current.WaitAsync(limit);

    internal Task KillAsync() => Current.KillAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProgram process in _processes)
        {
            await process.DisposeAsync();
        }
    }

    /// <summary>The PID of the agent's broker, or null if there is none.</summary>
    internal int? FindBroker()
    {
        string file = Path.Combine(StateFolder, "broker", "nats.pid");
        try
        {
            return File.Exists(file) && int.TryParse(File.ReadAllText(file), out int processId) ? processId : null;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private string? FindReadyEndpoint() => Current.Error.Select(line => ReadyAt().Match(line))
        .Where(match => match.Success).Select(match => match.Groups[1].Value).FirstOrDefault();

    [GeneratedRegex(@"is ready at (\S+),")]
    private static partial Regex ReadyAt();
}
