using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>Turns the readings of <see cref="MemoryMonitor"/> into about one sample a second for one attempt.</summary>
/// <param name="cpuMicros">The attempt's CPU time at the first reading.</param>
internal sealed class AttemptSampler(TimeProvider time, long cpuMicros)
{
    // Four readings, which may come a little early. The kernel counts CPU time too coarsely for fewer.
    private static readonly TimeSpan s_minPeriod = TimeSpan.FromMilliseconds(900);

    private long _start = time.GetTimestamp();
    private long _cpuMicros = cpuMicros;
    private long _peakBytes;

    /// <summary>The samples, with the CPU in thousandths of a core.</summary>
    internal UsageSeries Series { get; } = new(time, TimeSpan.MaxValue);

    /// <summary>Takes a reading of the attempt's CPU time so far, and of the memory that it holds now.</summary>
    internal void Add(long totalCpuMicros, long heldBytes)
    {
        _peakBytes = Math.Max(_peakBytes, heldBytes);
        long now = time.GetTimestamp();
        TimeSpan period = time.GetElapsedTime(_start, now);
        if (period >= s_minPeriod)
        {
            // The total dips between the exit of a program and the report of its usage.
            long used = Math.Max(0, totalCpuMicros - _cpuMicros);
            Series.Add(_start, now, 1000 * used / period.TotalMicroseconds, _peakBytes);
            (_start, _cpuMicros, _peakBytes) = (now, _cpuMicros + used, 0);
        }
    }
}
