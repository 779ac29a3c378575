namespace Swarm.IntegrationTests.Movers;

/// <summary>A clock that skips pauses of a second to an hour. Shorter and longer timers take real time.</summary>
internal sealed class SkippingTime : TimeProvider
{
    /// <summary>A stall timeout that is not skipped.</summary>
    internal static readonly TimeSpan Stall = TimeSpan.FromHours(6);

    private readonly DateTimeOffset _start = System.GetUtcNow();
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    internal TimeSpan Skipped => TimeSpan.FromTicks(GetTimestamp());

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    public override DateTimeOffset GetUtcNow() => _start + Skipped;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        bool isSkipped = dueTime >= TimeSpan.FromSeconds(1) && dueTime < TimeSpan.FromHours(1);
        Interlocked.Add(ref _ticks, isSkipped ? dueTime.Ticks : 0);
        return System.CreateTimer(callback, state, isSkipped ? TimeSpan.Zero : dueTime, period);
    }
}
