using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Search;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class LatencyBoundTests
{
    [Fact]
    public void With_all_links_only_the_shortest_paths_count()
    {
        // The path from 0 to 2 through 1 is shorter than the direct link.
        LatencyMatrix latencies = new(3, (a, b) => (a, b) is (0, 2) ? 100 : 10);

        Assert.Equal(20, LatencyBound.Of(latencies, 8));
    }

    [Fact]
    public void With_two_links_a_ring_takes_half_its_length() =>
        Assert.Equal(5 * 7, LatencyBound.Of(Matrices.Uniform(10, 7, 7, 1), 2));

    [Fact]
    public void The_bound_matches_the_Moore_bound_for_forty_uniform_nodes() =>
        // Moore: 1 + 4 + 4 * 3 + 4 * 9 > 40 > 1 + 4 + 12.
        Assert.Equal(3, LatencyBound.Of(Matrices.Uniform(40, 1, 1, 1), 4));

    [Fact]
    public void The_bound_does_not_depend_on_node_numbering() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(30).ToArbitrary(), one =>
        {
            int[] renamed = Rings.Random(one.Latencies.Count, new Rng(one.Seed));
            LatencyMatrix other = one.Latencies.Of(renamed);
            RingSet rings = RingMixBuilder.Draw(other, one.Rings, 1, new Rng(one.Seed));
            RingSet same = new([.. Enumerable.Range(0, rings.Count)
                .Select(ring => rings.Order(ring).ToArray().Select(node => renamed[node]).ToArray())]);
            int degree = 2 * one.Rings;
            return LatencyBound.Of(other, degree) == LatencyBound.Of(one.Latencies, degree)
                && rings.ToGraph(other).Diameter().Latency == same.ToGraph(one.Latencies).Diameter().Latency;
        }));
}
