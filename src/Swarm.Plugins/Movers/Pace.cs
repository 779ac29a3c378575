namespace Swarm.Plugins.Movers;

/// <summary>Holds a transfer back so that it keeps to so many bytes a second on the whole.</summary>
internal sealed class Pace(long maxBytesPerSecond, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private long _bytes;

    /// <summary>Takes note of bytes that travelled, and waits until more may.</summary>
    internal async ValueTask KeepAsync(long count, CancellationToken cancellationToken)
    {
        if (maxBytesPerSecond <= 0)
        {
            return;
        }

        _bytes += count;
        TimeSpan due = TimeSpan.FromSeconds((double)_bytes / maxBytesPerSecond) - time.GetElapsedTime(_start);
        if (due > TimeSpan.Zero)
        {
            await Task.Delay(due, time, cancellationToken);
        }
    }
}
