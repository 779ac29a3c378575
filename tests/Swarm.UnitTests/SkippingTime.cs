using Microsoft.Extensions.Time.Testing;

namespace Swarm.UnitTests;

/// <summary>Records each wait and jumps to its end.</summary>
internal sealed class SkippingTime : FakeTimeProvider
{
    internal List<int> Waits { get; } = [];

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Waits.Add((int)dueTime.TotalMilliseconds);
        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        Advance(dueTime);
        return timer;
    }
}
