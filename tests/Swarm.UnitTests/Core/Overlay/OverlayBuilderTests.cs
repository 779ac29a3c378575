using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Search;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class OverlayBuilderTests
{
    private static readonly IReadOnlyList<IOverlayBuilder> s_all = OverlayBuilders.All(steps: 300);

    public static TheoryData<string> Names => [.. s_all.Select(builder => builder.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Tier", "Full")]
    public void Rings_visit_each_node_once_and_the_degree_is_bounded(string name)
    {
        IOverlayBuilder builder = s_all.Single(one => one.Name == name);
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(30).ToArbitrary(), one =>
        {
            BuiltOverlay built = builder.Build(one.Latencies, one.Rings, new Rng(one.Seed));
            int nodes = one.Latencies.Count;
            bool areRings = built.Rings is not { } rings || Enumerable.Range(0, rings.Count).All(
                ring => rings.Order(ring).ToArray().Order().SequenceEqual(Enumerable.Range(0, nodes)));

            // Perigee may keep earlier choices, and its ring adds links too.
            int most = built.Rings is null ? (2 * one.Rings) + 2 : 2 * one.Rings;
            return areRings && built.Graph.MaxDegree <= most
                && built.Graph.Diameter().Latency < OverlayGraph.Unreachable;
        }));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void One_seed_gives_one_overlay(string name)
    {
        LatencyMatrix latencies = Matrices.Sites(40, 7);
        string[] drawn = [.. new ulong[] { 1, 1, 2 }.Select(seed =>
            Links(s_all.Single(one => one.Name == name).Build(latencies, 3, new Rng(seed)).Graph))];

        Assert.Equal(drawn[0], drawn[1]);
        // The learned builder uses no randomness here: it tries every start node.
        Assert.Equal(name == "dgro-dqn", drawn[0] == drawn[2]);
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void No_builder_beats_the_lower_bound() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(30).ToArbitrary(), one =>
        {
            int bound = LatencyBound.Of(one.Latencies, 2 * one.Rings);
            return s_all.Select(builder => builder.Build(one.Latencies, one.Rings, new Rng(one.Seed)).Graph)
                .Where(graph => graph.MaxDegree <= 2 * one.Rings)
                .All(graph => graph.Diameter().Latency >= bound);
        }));

    [Fact]
    public void The_best_mix_is_no_worse_than_its_draws()
    {
        LatencyMatrix latencies = Matrices.Sites(60, 3);
        int mixed = Build("mixed").Latency;

        Assert.True(mixed <= Build("random").Latency);
        Assert.True(Build("search").Latency <= mixed);

        OverlayDiameter Build(string name) =>
            s_all.Single(one => one.Name == name).Build(latencies, 3, new Rng(1)).Graph.Diameter();
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(7, 2)]
    [InlineData(102, 6)]
    [InlineData(1003, 8)]
    [InlineData(100_000, 8)]
    public void The_ring_count_grows_logarithmically(int nodes, int rings) =>
        Assert.Equal(rings, RingSet.DefaultCount(nodes));

    private static string Links(OverlayGraph graph) => string.Join(
        ';', Enumerable.Range(0, graph.Count).Select(node => string.Join(',', graph.LinksOf(node).Order())));
}
