namespace Swarm.Plugins.Movers;

/// <summary>Limits a transfer to an average rate.</summary>
internal sealed class RateThrottle(long maxBytesPerSecond, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private long _bytes;

    /// <summary>Accounts for transferred bytes and waits until more are allowed.</summary>
    internal async ValueTask WaitAsync(long count, CancellationToken cancellationToken)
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
