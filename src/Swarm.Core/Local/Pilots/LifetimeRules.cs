using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Pilots;

/// <summary>When a temporary agent leaves.</summary>
/// <param name="EndsAt">The time at which it leaves even if busy; null for never.</param>
/// <param name="IdleMicros">The idle time after which it leaves; null for never.</param>
public sealed record LifetimeRules(Instant? EndsAt, long? IdleMicros)
{
    /// <summary>How long it may be cut off from the agent that launched it. Default 2 minutes.</summary>
    public long DisconnectedMicros { get; init; } = 120_000_000;
}
