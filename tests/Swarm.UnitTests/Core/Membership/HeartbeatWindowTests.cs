using Swarm.Core.Local.Membership;
using Swarm.Core.Primitives;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Distinguishes a nearly unreachable member from one behind a lossy link.</summary>
public sealed class HeartbeatWindowTests
{
    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(30, 0, 0.01)]
    [InlineData(80, 0.9, 1)]
    public void The_share_of_time_judged_sparse_follows_the_loss_rate(int lostPercent, double least, double most)
    {
        const int Beats = 20_000;
        Rng rng = new(1);
        HeartbeatWindow window = new();
        int sparse = 0;
        for (long number = 1; number <= Beats; number++)
        {
            if ((int)rng.Below(100) >= lostPercent)
            {
                window.Add(number);
            }

            sparse += window.IsSparse ? 1 : 0;
        }

        Assert.InRange(sparse / (double)Beats, least, most);
    }

    [Fact]
    public void Reordered_and_duplicate_heartbeats_count_as_received()
    {
        HeartbeatWindow window = new();
        for (long number = 100; number < 200; number += 2)
        {
            window.Add(number + 1);
            window.Add(number);
            window.Add(number);
            Assert.False(window.IsSparse);
        }
    }
}
