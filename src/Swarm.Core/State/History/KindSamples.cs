namespace Swarm.Core.State.History;

/// <summary>The latest successful runs of one kind of activity.</summary>
internal sealed partial class KindSamples
{
    /// <summary>How many runs count. With this many, the 95th percentile ignores one outlier.</summary>
    internal const int Window = 40;

    // A hundred days, so that a time can be multiplied by a speed without overflow.
    private const long MaxMicros = 1L << 43;

    private MovingMedian? _memoryBytes;

    /// <summary>Their run times at speed 1.</summary>
    internal MovingMedian Micros { get; } = new(Window);

    /// <summary>The median of their peak memory; 0 if none was measured.</summary>
    internal long MedianMemoryBytes => _memoryBytes?.Median ?? 0;

    /// <summary>The 95th percentile of their peak memory; 0 if none was measured.</summary>
    internal long HighMemoryBytes => _memoryBytes?.High ?? 0;

    internal void Add(long micros, long peakMemoryBytes)
    {
        Micros.Add(Math.Clamp(micros, 0, MaxMicros));
        if (peakMemoryBytes > 0)
        {
            (_memoryBytes ??= new MovingMedian(Window)).Add(peakMemoryBytes);
        }
    }
}
