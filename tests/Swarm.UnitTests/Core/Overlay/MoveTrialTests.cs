using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Search;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class MoveTrialTests
{
    [Fact]
    public void Incremental_distances_match_a_full_recomputation() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(30).ToArbitrary(), one =>
        {
            Rng rng = new(one.Seed);
            RingLinks links = new(one.Latencies, RingMixBuilder.Draw(one.Latencies, one.Rings, 1, rng));
            DistanceMatrix rows = new(links);
            MoveTrial trial = new(links, rows);
            int diameter = rows.Diameter();
            rows.SetThreshold(diameter * 2 / 3, diameter);
            for (int step = 0; step < 40 && links.Nodes > 4; step++)
            {
                // Half of the moves have no cost limit, so that some are kept and some are undone.
                long limit = rng.Below(2) == 0 ? rows.Excess : long.MaxValue / 2;
                int ring = (int)rng.Below(links.Rings);
                int x = (int)rng.Below(links.Nodes);
                int y = (int)rng.Below(links.Nodes);
                if (x != y && links.MoveAt(ring, x, y, (int)rng.Below(2)) is { } move)
                {
                    bool isMade = trial.Try(move, limit);
                    Assert.True(!isMade || rows.Excess <= limit);
                    AssertSame(links, rows, one.Latencies);
                }
            }

            return true;
        }));

    private static void AssertSame(RingLinks links, DistanceMatrix rows, LatencyMatrix latencies)
    {
        RingSet now = links.ToSet();
        RingLinks freshLinks = new(latencies, now);
        DistanceMatrix fresh = new(freshLinks);
        fresh.SetThreshold(rows.Threshold, rows.Threshold);
        for (int row = 0; row < rows.Count; row++)
        {
            Assert.Equal(fresh.Row(row).ToArray(), rows.Row(row).ToArray());
            Assert.Equal(fresh.ExcessOf(row), rows.ExcessOf(row));
            Assert.Equal(freshLinks.NeighboursOf(row).ToArray().Order(), links.NeighboursOf(row).ToArray().Order());
        }

        Assert.Equal(fresh.Excess, rows.Excess);
        Assert.Equal(now.ToGraph(latencies).Diameter().Latency, rows.Diameter());
    }
}
