namespace Swarm.Agent.Workers.Node;

/// <summary>
/// A clock whose timestamps and timers stand still while the process is stopped. All of a worker's limits and timeouts
/// use it, so the time for which a batch system suspends its job counts against none of them.
/// </summary>
internal sealed class RunningClock : TimeProvider, IDisposable
{
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_minSuspension = TimeSpan.FromSeconds(4);

    private readonly Lock _gate = new();
    private readonly TimeProvider _host;
    private readonly ITimer _ticks;
    private long _readAt;
    private long _skipped;

    internal RunningClock(TimeProvider host)
    {
        (_host, _readAt) = (host, host.GetTimestamp());
        _ticks = host.CreateTimer(_ => Read(), null, s_tick, s_tick);
    }

    public override long TimestampFrequency => _host.TimestampFrequency;

    /// <summary>How long it has stood still in all.</summary>
    internal long SuspendedMicros => (long)_host.GetElapsedTime(0, Read().Skipped).TotalMicroseconds;

    public override DateTimeOffset GetUtcNow() => _host.GetUtcNow();

    public override long GetTimestamp() => Read().Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        RunningTimer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    public void Dispose() => _ticks.Dispose();

    // After a resumption any timer may fire before the tick, so every reading looks for a gap.
    private (long Now, long Skipped) Read()
    {
        lock (_gate)
        {
            long now = _host.GetTimestamp();
            _skipped += _host.GetElapsedTime(_readAt, now) >= s_minSuspension ? now - _readAt : 0;
            _readAt = now;
            return (now - _skipped, _skipped);
        }
    }

    /// <summary>A timer of the host that is set again if the clock has stood still meanwhile.</summary>
    private sealed class RunningTimer : ITimer
    {
        // The host's timers are coarser than its timestamps.
        private static readonly TimeSpan s_tolerance = TimeSpan.FromMilliseconds(50);

        private readonly Lock _gate = new();
        private readonly RunningClock _clock;
        private readonly ITimer _timer;
        private long _setAt;
        private TimeSpan _due;
        private TimeSpan _period;

        internal RunningTimer(RunningClock clock, Action callback)
        {
            _clock = clock;
            _timer = clock._host.CreateTimer(
                _ => Fire(callback), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                (_setAt, _due, _period) = (_clock.GetTimestamp(), dueTime, period);
                return _timer.Change(dueTime, period);
            }
        }

        public void Dispose() => _timer.Dispose();

        public ValueTask DisposeAsync() => _timer.DisposeAsync();

        private void Fire(Action callback)
        {
            lock (_gate)
            {
                TimeSpan left = _due - _clock.GetElapsedTime(_setAt);
                if (_due == Timeout.InfiniteTimeSpan || left > s_tolerance)
                {
                    _ = left > TimeSpan.Zero && Change(left, _period);
                    return;
                }

                (_setAt, _due) = (_clock.GetTimestamp(), _period);
            }

            callback();
        }
    }
}
