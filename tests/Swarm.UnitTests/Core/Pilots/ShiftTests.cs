using Swarm.Core.Local.Pilots;
using Swarm.Core.Primitives;
using Xunit;

namespace Swarm.UnitTests.Core.Pilots;

public sealed class ShiftTests
{
    private const long Second = 1_000_000;

    [Fact]
    public void It_is_over_when_its_time_is_whatever_there_is_to_do()
    {
        LifetimeMonitor shift = new(new LifetimeRules(At(100), null));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(99)));
        Assert.Equal(
            "it reached the end of its lifetime", shift.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: false, At(100)));
    }

    [Fact]
    public void It_is_over_after_a_while_without_work_and_work_begins_the_while_anew()
    {
        LifetimeMonitor shift = new(new LifetimeRules(null, 10 * Second));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(9)));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: false, At(20)));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(29)));
        Assert.Equal("it was idle for 10 s",
            shift.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(30)));
    }

    [Fact]
    public void The_while_without_work_begins_when_it_is_in_the_swarm()
    {
        LifetimeMonitor shift = new(new LifetimeRules(null, 10 * Second));
        Assert.Null(shift.GetLeaveReason(isMember: false, isBusy: false, isDisconnected: true, At(50)));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(60)));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: false, isDisconnected: false, At(69)));
        Assert.Equal(
            "it was idle for 10 s",
            shift.GetLeaveReason(isMember: false, isBusy: false, isDisconnected: false, At(70)));
    }

    [Fact]
    public void It_is_over_when_the_agent_that_it_works_for_stays_away()
    {
        LifetimeMonitor shift = new(new LifetimeRules(null, null));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: true, At(119)));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: false, At(130)));
        Assert.Null(shift.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: true, At(249)));
        Assert.Equal(
            "it is cut off from the agent that launched it",
            shift.GetLeaveReason(isMember: true, isBusy: true, isDisconnected: true, At(250)));
    }

    private static Instant At(long seconds) => new(seconds * Second);
}
