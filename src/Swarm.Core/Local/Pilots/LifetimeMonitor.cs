using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Pilots;

/// <summary>Decides when a temporary agent, such as a pilot in a batch job, leaves the swarm.</summary>
public sealed class LifetimeMonitor(LifetimeRules rules)
{
    private Instant _busyAt;
    private Instant _connectedAt;
    private bool _wasMember;

    /// <summary>Why the agent should leave; null if it should stay.</summary>
    /// <param name="isMember">Whether it is a member. Idle time counts only once it has been one.</param>
    /// <param name="isBusy">Whether it runs an activity or serves a transfer.</param>
    /// <param name="isDisconnected">Whether it is not in a view together with the agent that launched it.</param>
    /// <param name="now">The current time.</param>
    public string? GetLeaveReason(bool isMember, bool isBusy, bool isDisconnected, Instant now)
    {
        _busyAt = isBusy || !_wasMember ? now : _busyAt;
        _wasMember |= isMember;
        _connectedAt = isDisconnected ? _connectedAt : now;

        // Its programs would end with it.
        long cutOffMicros = isBusy ? LeaseRule.MaxMicros : rules.DisconnectedMicros;
        return now >= rules.EndsAt ? "it reached the end of its lifetime"
            : now.Since(_connectedAt) >= cutOffMicros ? "it is cut off from the agent that launched it"
            : now.Since(_busyAt) >= rules.IdleMicros ? $"it was idle for {rules.IdleMicros / 1_000_000} s"
            : null;
    }
}
