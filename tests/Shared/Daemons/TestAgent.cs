using System.Text.RegularExpressions;

namespace Swarm.Tests;

/// <summary>An agent daemon in its own process, started from the built binary.</summary>
/// <param name="home">The test's home directory.</param>
/// <param name="name">The agent name.</param>
/// <param name="configuration">The configuration file; without one, <c>--name</c> is passed.</param>
/// <param name="place">Launch options, or null for the defaults.</param>
internal sealed partial class TestAgent(
    TestHome home, string name, string? configuration = null, AgentPlace? place = null) : IAsyncDisposable
{
    private static readonly TimeSpan s_readyLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_saysLimit = TimeSpan.FromSeconds(60);

    private readonly List<ChildProgram> _lives = [];

    internal string Name => name;

    /// <summary>The <c>host:port</c> for peers and clients.</summary>
    internal string Endpoint { get; private set; } = "";

    /// <summary>The folder for state that survives a restart.</summary>
    internal string StateFolder { get; private set; } = home.StateOf(name);

    internal int ProcessId => Life.ProcessId;

    internal bool HasExited => Life.HasExited;

    /// <summary>The PID of the agent's broker.</summary>
    internal int BrokerProcessId => FindBroker()
        ?? throw new InvalidOperationException($"agent {name} runs no broker");

    /// <summary>The port of the agent's broker.</summary>
    internal int BrokerPort => int.Parse(File.ReadAllText(Path.Combine(StateFolder, "broker", "port")));

    /// <summary>The output of the current process.</summary>
    internal IReadOnlyList<string> Log => [.. Life.Output, .. Life.Error];

    /// <summary>The output across all restarts.</summary>
    internal IReadOnlyList<string> Story => [.. _lives.SelectMany(life => life.Output.Concat(life.Error))];

    private ChildProgram Life => _lives[^1];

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

        string[] who = configuration is null ? ["--name", name] : ["--config", configuration];
        _lives.Add(home.Start(
            place ?? AgentPlace.Here, ["agent", "start", .. who, "--port", "0", .. place?.Flags ?? [], .. flags]));
    }

    /// <summary>Waits until the agent reports that it is ready.</summary>
    internal async Task ReadyAsync()
    {
        await Until.HoldsAsync(
            () => HasExited || Greeting() is not null, s_readyLimit, $"agent {name} is ready");
        Endpoint = Greeting()
            ?? throw new InvalidOperationException($"agent {name} ended:\n{string.Join('\n', Log)}");
    }

    /// <summary>Starts an agent that the swarm will refuse, waits for it to exit and asserts on the reason.</summary>
    internal async Task StaysOutAsync(TimeSpan limit, string reason, params string[] flags)
    {
        Launch(flags);
        await EndAsync(limit);
        Xunit.Assert.Contains(Log, line => line.Contains(reason, StringComparison.Ordinal));
    }

    /// <summary>Waits until the current process has logged any of these fragments.</summary>
    internal Task SaysAsync(params string[] anyOf) =>
        Until.HoldsAsync(
            () => Log.Any(line => anyOf.Any(words => line.Contains(words, StringComparison.Ordinal))), s_saysLimit,
            $"{name} says '{anyOf[0]}'");

    internal Task<CommandResult> EndAsync(TimeSpan limit) => Life.WaitAsync(limit);

    internal Task KillAsync() => Life.KillAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProgram life in _lives)
        {
            await life.DisposeAsync();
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

    private string? Greeting() => Life.Error.Select(line => ReadyAt().Match(line))
        .Where(match => match.Success).Select(match => match.Groups[1].Value).FirstOrDefault();

    [GeneratedRegex(@"is ready at (\S+),")]
    private static partial Regex ReadyAt();
}
