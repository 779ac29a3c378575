namespace Swarm.Plugins.Batch;

/// <summary>Keeps the operator's interval between status queries, unless a caller cannot wait that long.</summary>
internal sealed class PollThrottle(TimeSpan interval, TimeProvider time)
{
    private static readonly TimeSpan s_step = TimeSpan.FromSeconds(0.5);

    private long? _passedAt;
    private int _suspensions;

    /// <summary>Waits until the next query may start. It has one caller at a time.</summary>
    internal async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        while (_passedAt is { } last && time.GetElapsedTime(last) < interval && Volatile.Read(ref _suspensions) == 0)
        {
            await Task.Delay(s_step, time, cancellationToken);
        }

        _passedAt = time.GetTimestamp();
    }

    /// <summary>Suspends the interval until the result is disposed.</summary>
    internal IDisposable Suspend()
    {
        Interlocked.Increment(ref _suspensions);
        return new Suspension(this);
    }

    private sealed class Suspension(PollThrottle throttle) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref throttle._suspensions);
    }
}
