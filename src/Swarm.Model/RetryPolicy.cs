namespace Swarm.Model;

/// <summary>How a retry differs from the attempt that failed.</summary>
/// <param name="MemoryPercent">The memory limit after running out of memory, in percent of the previous one.</param>
/// <param name="TimePercent">The time limit after running out of time, in percent of the previous one.</param>
/// <param name="Delay">The wait before the first retry. It doubles with each further failure.</param>
public sealed record RetryPolicy(int MemoryPercent = 100, int TimePercent = 100, TimeSpan Delay = default)
{
    /// <summary>The largest percentage: a hundredfold limit.</summary>
    public const int MaxPercent = 10_000;

    /// <summary>The longest wait before a retry.</summary>
    public static TimeSpan MaxDelay { get; } = TimeSpan.FromDays(1);
}
