namespace Swarm.Agent.Configuration;

/// <summary>When an agent leaves the swarm by itself. The launching agent sets these options for its pilots.</summary>
public sealed record ShiftOptions
{
    /// <summary>
    /// The agent's lifetime from its start. Default: unlimited. It accepts no activity that would not end within its
    /// lifetime.
    /// </summary>
    public TimeSpan? Lasts { get; init; }

    /// <summary>The idle time after which the agent leaves. Default: never.</summary>
    public TimeSpan? Idle { get; init; }

    /// <summary>
    /// The agent that launched this one. This agent leaves once that one has been gone for 2 minutes, and replicates
    /// its outputs there before it leaves. Default none.
    /// </summary>
    public string? For { get; init; }
}
