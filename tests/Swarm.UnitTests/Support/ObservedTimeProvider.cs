using Microsoft.Extensions.Time.Testing;

namespace Swarm.UnitTests.Support;

/// <summary>
/// A <see cref="FakeTimeProvider"/> that reports when code on another thread has started a delay, so that a test does
/// not advance the clock too early.
/// </summary>
public sealed class ObservedTimeProvider(DateTimeOffset start) : FakeTimeProvider(start)
{
    private readonly Lock _lock = new();
    private readonly List<DateTimeOffset> _dueTimes = [];
    private TaskCompletionSource _created = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ObservedTimeProvider()
        : this(new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero))
    {
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        DateTimeOffset due = GetUtcNow() + dueTime;
        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        lock (_lock)
        {
            _dueTimes.Add(due);
            _created.SetResult();
            _created = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        return timer;
    }

    /// <summary>Completes when a timer has been created whose due time lies in the future.</summary>
    public async Task WaitForTimerAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task created;
            lock (_lock)
            {
                _dueTimes.RemoveAll(due => due <= GetUtcNow());
                if (_dueTimes.Count > 0)
                {
                    return;
                }

                created = _created.Task;
            }

            await created.WaitAsync(cancellationToken);
        }
    }
}
