namespace Swarm.Agent.Platform;

/// <summary>
/// A clock whose slow periodic timers fire together, on a grid of 200 ms. A period is rounded down to that grid.
/// </summary>
/// <remarks>
/// Waking a thread costs more than the checks that these timers run, so one timer and one thread serve them all.
/// </remarks>
internal sealed class CoalescingTime : TimeProvider
{
    private static readonly TimeSpan s_grid = TimeSpan.FromMilliseconds(200);

    // A tick that comes a little late still counts as on the grid.
    private static readonly TimeSpan s_slack = TimeSpan.FromMilliseconds(20);

    private readonly TimeProvider _inner;
    private readonly ITimer _ticker;
    private readonly Lock _gate = new();
    private readonly List<GridTimer> _timers = [];

    internal CoalescingTime(TimeProvider inner)
    {
        _inner = inner;
        _ticker = inner.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc/>
    public override long TimestampFrequency => _inner.TimestampFrequency;

    /// <inheritdoc/>
    public override long GetTimestamp() => _inner.GetTimestamp();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => _inner.GetUtcNow();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (period < s_grid)
        {
            return _inner.CreateTimer(callback, state, dueTime, period);
        }

        GridTimer timer = new(this, () => callback(state));
        lock (_gate)
        {
            _timers.Add(timer);
            if (_timers.Count == 1)
            {
                _ticker.Change(s_grid, s_grid);
            }
        }

        timer.Change(dueTime, period);
        return timer;
    }

    // One at a time, so that the next tick takes over the rest if a callback blocks.
    private void Tick()
    {
        long now = GetTimestamp();
        while (TakeDue(now) is { } timer)
        {
            timer.Callback();
        }
    }

    private GridTimer? TakeDue(long now)
    {
        lock (_gate)
        {
            GridTimer? due = null;
            foreach (GridTimer timer in _timers)
            {
                // It is due if the next tick would be too late. The most frequent goes first.
                if (timer.FiredAt is { } at && at < now && GetElapsedTime(at, now) + s_grid > timer.Period + s_slack
                    && (due is null || timer.Period < due.Period))
                {
                    due = timer;
                }
            }

            due?.FiredAt = now;
            return due;
        }
    }

    private void Remove(GridTimer timer)
    {
        lock (_gate)
        {
            if (_timers.Remove(timer) && _timers.Count == 0)
            {
                _ticker.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>A timer that is exact for its due time and for short periods, and otherwise on the grid.</summary>
    private sealed class GridTimer : ITimer
    {
        private readonly CoalescingTime _clock;
        private readonly ITimer _exact;

        internal GridTimer(CoalescingTime clock, Action callback)
        {
            _clock = clock;
            Callback = callback;
            _exact = clock._inner.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        internal Action Callback { get; }

        internal TimeSpan Period { get; private set; }

        /// <summary>When it last fired; null while it is not on the grid.</summary>
        internal long? FiredAt { get; set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_clock._gate)
            {
                (Period, FiredAt) = (dueTime == Timeout.InfiniteTimeSpan ? dueTime : period, null);
                return _exact.Change(dueTime, period < s_grid ? period : Timeout.InfiniteTimeSpan);
            }
        }

        public void Dispose()
        {
            _clock.Remove(this);
            _exact.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            _clock.Remove(this);
            return _exact.DisposeAsync();
        }

        private void Fire()
        {
            lock (_clock._gate)
            {
                FiredAt = Period < s_grid ? null : _clock.GetTimestamp();
            }

            Callback();
        }
    }
}
