namespace Swarm.Agent.Workers.Node;

/// <summary>The options of <c>swarm worker start</c>. What is null is found out.</summary>
public sealed record WorkerSettings(string TokenFile)
{
    /// <summary>The agent's <c>host:port</c>, instead of the token's.</summary>
    public string? Address { get; init; }

    public int? Cores { get; init; }

    public long? MemoryMib { get; init; }

    public int? Gpus { get; init; }

    public TimeSpan? Walltime { get; init; }

    public TimeSpan? Idle { get; init; }

    /// <summary>How long it tries to reach the agent while it has no attempt.</summary>
    public TimeSpan Reconnect { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The folder in which it makes its own.</summary>
    public string? Scratch { get; init; }

    public long? CacheMib { get; init; }

    /// <summary>Whether it works on copies even if it sees the agent's root.</summary>
    public bool Copies { get; init; }
}
