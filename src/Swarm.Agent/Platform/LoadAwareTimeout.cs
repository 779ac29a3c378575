namespace Swarm.Agent.Platform;

/// <summary>
/// A timeout that does not count the time in which processes are starved of CPU, up to ten times its length. A
/// deadlocked process does not wait for a CPU, so it gets no extra time.
/// </summary>
public sealed class LoadAwareTimeout : IDisposable
{
    private const int Periods = 4;
    private const int MaxPeriods = 10 * Periods;

    // Never disposed: it has no timer, and a late callback may still cancel it.
    private readonly CancellationTokenSource _expired = new();
    private readonly Lock _gate = new();
    private readonly Func<TimeSpan> _readWait;
    private readonly TimeSpan _period;
    private readonly ITimer _timer;
    private TimeSpan? _waited;
    private int _elapsed;
    private int _counted;

    /// <summary>Starts a timeout for work that is done by these processes.</summary>
    public LoadAwareTimeout(TimeSpan limit, TimeProvider time, params int[] processIds)
        : this(limit, time, () => TimeSpan.FromTicks(processIds.Sum(id => CpuStarvation.WaitOf(id).Ticks)))
    {
    }

    internal LoadAwareTimeout(TimeSpan limit, TimeProvider time, Func<TimeSpan> readWait)
    {
        _readWait = readWait;
        _period = TimeSpan.FromTicks(Math.Max(limit.Ticks / Periods, TimeSpan.TicksPerMillisecond));
        _timer = time.CreateTimer(_ => OnPeriod(), null, _period, _period);
    }

    /// <summary>Canceled when the timeout expires.</summary>
    public CancellationToken Token => _expired.Token;

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    // The first period always counts, so that a quick operation never reads /proc.
    private void OnPeriod()
    {
        lock (_gate)
        {
            TimeSpan waited = _readWait();
            bool isStarved = waited - _waited > _period / 2;
            _waited = waited;
            _counted += isStarved ? 0 : 1;
            _elapsed++;
            if (_counted < Periods && _elapsed < MaxPeriods)
            {
                return;
            }
        }

        _expired.Cancel();
    }
}
