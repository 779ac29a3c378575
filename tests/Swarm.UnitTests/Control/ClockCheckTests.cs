using Swarm.Agent.Control.Health;
using Swarm.Agent.Platform;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class ClockCheckTests
{
    [Theory]
    [InlineData(0, -600, "the clock of c is 10 minutes behind that of a", false)]
    [InlineData(-600, -600, "the clock of a is 10 minutes ahead of that of c", false)]
    [InlineData(0, 5, "the clock of c is 5 seconds ahead of that of b", true)]
    public void The_member_that_differs_from_the_others_is_named(int b, int c, string what, bool isNote)
    {
        HealthFinding finding = Assert.Single(ClockCheck.Of(new Dictionary<string, TimeSpan>
        {
            ["a"] = TimeSpan.Zero,
            ["b"] = TimeSpan.FromSeconds(b),
            ["c"] = TimeSpan.FromSeconds(c),
        }));

        Assert.Equal((what, isNote), (finding.What, finding.IsNote));
    }

    [Theory]
    [InlineData(105_000_000, 0.0)]
    [InlineData(170_000_000, 60.0)]
    [InlineData(40_000_000, -60.0)]
    [InlineData(0, null)]
    [InlineData(long.MaxValue, null)]
    public void A_slow_reply_is_no_wrong_clock(long reportedMicros, double? aheadSeconds) => Assert.Equal(
        aheadSeconds,
        ClockOffset.Of(reportedMicros, DateTimeOffset.FromUnixTimeSeconds(100), DateTimeOffset.FromUnixTimeSeconds(110))
            ?.TotalSeconds);
}
