namespace Swarm.Agent.Platform;

/// <summary>
/// A clock whose slow periodic timers fire together, on a grid of 200 ms. A period is rounded down to that grid.
/// </summary>
/// <remarks>
/// Waking a thread costs more than the checks that these timers run. An idle agent woke 42 times a second without this.
/// </remarks>
internal sealed class CoalescingTime(TimeProvider inner) : TimeProvider
{
    private static readonly TimeSpan s_grid = TimeSpan.FromMilliseconds(200);

    // A timer that fires a little early still counts as on the grid.
    private static readonly TimeSpan s_slack = TimeSpan.FromMilliseconds(20);

    // Each process has its own origin, so that the agents of one host do not all wake at once.
    private readonly long _origin = inner.GetTimestamp();

    /// <inheritdoc/>
    public override long TimestampFrequency => inner.TimestampFrequency;

    /// <inheritdoc/>
    public override long GetTimestamp() => inner.GetTimestamp();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => inner.GetUtcNow();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        period < s_grid
            ? inner.CreateTimer(callback, state, dueTime, period)
            : new GridTimer(inner, UntilNext, () => callback(state), dueTime, period);

    private TimeSpan UntilNext(TimeSpan period)
    {
        TimeSpan latest = period + s_slack;
        return latest - TimeSpan.FromTicks((inner.GetElapsedTime(_origin) + latest).Ticks % s_grid.Ticks);
    }

    private sealed class GridTimer : ITimer
    {
        private readonly Lock _gate = new();
        private readonly Func<TimeSpan, TimeSpan> _untilNext;
        private readonly ITimer _timer;
        private TimeSpan _period;

        internal GridTimer(
            TimeProvider time, Func<TimeSpan, TimeSpan> untilNext, Action callback, TimeSpan dueTime, TimeSpan period)
        {
            _untilNext = untilNext;
            _timer = time.CreateTimer(_ => Fire(callback), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Change(dueTime, period);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                _period = dueTime == Timeout.InfiniteTimeSpan ? dueTime : period;
                return _timer.Change(dueTime, period);
            }
        }

        public void Dispose() => _timer.Dispose();

        public ValueTask DisposeAsync() => _timer.DisposeAsync();

        private void Fire(Action callback)
        {
            lock (_gate)
            {
                if (_period >= s_grid)
                {
                    _timer.Change(_untilNext(_period), _period);
                }
            }

            callback();
        }
    }
}
