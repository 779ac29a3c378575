namespace Swarm.Agent.Platform;

/// <summary>
/// Decides when an idle agent collects garbage. The runtime collects only when its allocation budget is used up, so it
/// would keep the memory of the last campaign, and slowly fill a budget that is sized for full load.
/// </summary>
internal sealed class HeapTrimPolicy
{
    /// <summary>How often <see cref="Next"/> is called.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private const long BusyBytes = 16 << 20;
    private const long YoungBytes = 4 << 20;

    // Longer than the idle time before a snapshot, which moves finished campaigns out of memory.
    private const int IdleIntervals = 6;

    // Well below the time after which peers suspect a silent agent.
    private static readonly TimeSpan s_maxPause = TimeSpan.FromSeconds(1);

    private long _allocated;
    private long _allocatedAtTrim;
    private long _idle;

    /// <summary>The collection that is due now.</summary>
    /// <param name="allocatedBytes">All bytes that the process has allocated.</param>
    /// <param name="fullPause">How long the last full collection took.</param>
    /// <param name="isStarved">Whether the process lacks CPU time, which would stretch a pause many times.</param>
    internal HeapTrim Next(long allocatedBytes, TimeSpan fullPause, bool isStarved = false)
    {
        _idle = allocatedBytes - _allocated < BusyBytes && !isStarved ? _idle + 1 : 0;
        _allocated = allocatedBytes;
        HeapTrim trim = _idle == IdleIntervals && fullPause < s_maxPause ? HeapTrim.Full
            : _idle > 0 && allocatedBytes - _allocatedAtTrim >= YoungBytes ? HeapTrim.Young
            : HeapTrim.None;
        _allocatedAtTrim = trim == HeapTrim.None ? _allocatedAtTrim : allocatedBytes;
        return trim;
    }
}
