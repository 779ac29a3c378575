using System.Collections.Concurrent;

namespace Swarm.IntegrationTests.Execution;

/// <summary>
/// A clock whose timers of a minute or more fire only when the test says so. Shorter timers are real.
/// </summary>
internal sealed class HeldTimeProvider : TimeProvider
{
    private readonly ConcurrentQueue<ITimer> _held = [];

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        bool isHeld = dueTime >= TimeSpan.FromMinutes(1);
        ITimer timer = base.CreateTimer(callback, state, isHeld ? Timeout.InfiniteTimeSpan : dueTime, period);
        if (isHeld)
        {
            _held.Enqueue(timer);
        }

        return timer;
    }

    /// <summary>Fires one held timer. Returns false if none is pending.</summary>
    internal bool FireOne() => _held.Any(timer => timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan));
}
