namespace Swarm.Core.Primitives;

/// <summary>
/// Estimates the broker's time as the time of the newest entry plus the local time since it was read. Log time stops
/// while nothing is appended, so timers must use this estimate. The replicated state must not depend on it.
/// </summary>
internal sealed class BrokerClock
{
    private long _storedMicros;
    private Instant _appliedAt;

    /// <summary>Records when an entry was applied.</summary>
    /// <param name="storedMicros">The log time after the entry, in microseconds since 1970.</param>
    /// <param name="now">The local time.</param>
    internal void OnApplied(long storedMicros, Instant now) => (_storedMicros, _appliedAt) = (storedMicros, now);

    /// <summary>The time since the last entry was read.</summary>
    internal long QuietMicros(Instant now) => now.Since(_appliedAt);

    /// <summary>The broker's time now, in microseconds since 1970.</summary>
    internal long EstimateMicros(Instant now) => _storedMicros + QuietMicros(now);
}
