using Swarm.Core.Local.Membership;
using Swarm.Core.Primitives;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Distinguishes a nearly unreachable member from one behind a lossy link.</summary>
public sealed class HeardBeatsTests
{
    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(30, 0, 0.01)]
    [InlineData(80, 0.9, 1)]
    public void Of_the_time_in_which_a_member_is_hardly_heard(int lostPercent, double least, double most)
    {
        const int Beats = 20_000;
        Rng rng = new(1);
        HeartbeatWindow heard = new();
        int sparse = 0;
        for (long number = 1; number <= Beats; number++)
        {
            if ((int)rng.Below(100) >= lostPercent)
            {
                heard.Add(number);
            }

            sparse += heard.IsSparse ? 1 : 0;
        }

        Assert.InRange(sparse / (double)Beats, least, most);
    }

    [Fact]
    public void Beats_that_overtake_each_other_or_come_twice_are_heard_all_the_same()
    {
        HeartbeatWindow heard = new();
        for (long number = 100; number < 200; number += 2)
        {
            heard.Add(number + 1);
            heard.Add(number);
            heard.Add(number);
            Assert.False(heard.IsSparse);
        }
    }
}
