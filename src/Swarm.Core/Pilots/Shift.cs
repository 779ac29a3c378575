namespace Swarm.Core.Pilots;

/// <summary>Decides when a temporary agent, such as a pilot in a batch job, leaves the swarm.</summary>
public sealed class Shift(ShiftRules rules)
{
    private Instant _busyAt;
    private Instant _notAloneAt;
    private bool _wasIn;

    /// <summary>Why the agent should leave; null if it should stay.</summary>
    /// <param name="isIn">Whether it is a member. Idle time counts only once it has been one.</param>
    /// <param name="isBusy">Whether it runs an activity or serves a transfer.</param>
    /// <param name="isAlone">Whether it is not in a view together with the agent that launched it.</param>
    /// <param name="now">The current time.</param>
    public string? WhyOver(bool isIn, bool isBusy, bool isAlone, Instant now)
    {
        _busyAt = isBusy || !_wasIn ? now : _busyAt;
        _wasIn |= isIn;
        _notAloneAt = isAlone ? _notAloneAt : now;
        return now >= rules.EndsAt ? "it reached the end of its lifetime"
            : now.Since(_notAloneAt) >= rules.AloneMicros ? "it is cut off from the agent that launched it"
            : now.Since(_busyAt) >= rules.IdleMicros ? $"it was idle for {rules.IdleMicros / 1_000_000} s"
            : null;
    }
}
