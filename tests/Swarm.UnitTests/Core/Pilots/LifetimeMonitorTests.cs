using Swarm.Core.Local.Pilots;
using Swarm.Core.Primitives;
using Xunit;

namespace Swarm.UnitTests.Core.Pilots;

public sealed class LifetimeMonitorTests
{
    private const long Second = 1_000_000;

    [Fact]
    public void A_pilot_leaves_at_the_end_of_its_lifetime_even_if_busy()
    {
        LifetimeMonitor monitor = new(new LifetimeRules(At(100), null));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(99)));
        Assert.Equal(
            "it reached the end of its lifetime",
            monitor.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: false, At(100)));
    }

    [Fact]
    public void A_pilot_leaves_after_the_idle_timeout_and_work_resets_it()
    {
        LifetimeMonitor monitor = new(new LifetimeRules(null, 10 * Second));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(9)));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: false, At(20)));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(29)));
        Assert.Equal("it was idle for 10 s",
            monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(30)));
    }

    [Fact]
    public void The_idle_timeout_starts_when_the_pilot_joins()
    {
        LifetimeMonitor monitor = new(new LifetimeRules(null, 10 * Second));
        Assert.Null(monitor.GetLeaveReason(isMember: false, isBusy: false, isDisconnected: true, At(50)));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(60)));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(69)));
        Assert.Equal(
            "it was idle for 10 s",
            monitor.GetLeaveReason(isMember: false, isBusy: false, isDisconnected: false, At(70)));
    }

    [Fact]
    public void A_pilot_leaves_when_its_launcher_stays_unreachable()
    {
        LifetimeMonitor monitor = new(new LifetimeRules(null, null));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: true, At(119)));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: false, At(130)));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: true, At(249)));
        Assert.Equal(
            "it is cut off from the agent that launched it",
            monitor.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: true, At(250)));
        Assert.Null(monitor.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: true, At(2529)));
        Assert.NotNull(monitor.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: true, At(2530)));
    }

    private static Instant At(long seconds) => new(seconds * Second);
}
