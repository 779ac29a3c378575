using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class OverlayGraphTests
{
    [Fact]
    public void Distances_match_Floyd_Warshall() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(25).ToArbitrary(), one =>
        {
            OverlayGraph graph =
                RingMixBuilder.Draw(one.Latencies, one.Rings, 1, new Rng(one.Seed)).ToGraph(one.Latencies);
            int[,] plain = FloydWarshall(graph, one.Latencies);
            OverlayDiameter worst = graph.Diameter();
            return Enumerable.Range(0, graph.Count).All(
                    from => graph.DistancesFrom(from).Select((at, to) => at == plain[from, to]).All(same => same))
                && worst.Latency == plain.Cast<int>().Max();
        }));

    [Fact]
    public void The_worst_pairs_path_goes_over_links_and_adds_up() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(25).ToArbitrary(), one =>
        {
            OverlayGraph graph =
                RingMixBuilder.Draw(one.Latencies, one.Rings, 0, new Rng(one.Seed)).ToGraph(one.Latencies);
            OverlayDiameter worst = graph.Diameter();
            (int, int)[] hops = [.. worst.Path.Zip(worst.Path.Skip(1))];
            return hops.All(hop => graph.IsLinked(hop.Item1, hop.Item2))
                && hops.Sum(hop => one.Latencies[hop.Item1, hop.Item2]) == worst.Latency;
        }));

    [Fact]
    public void A_link_of_a_directed_graph_leads_one_way()
    {
        OverlayGraph graph = new(Matrices.Uniform(3, 5, 5, 1), isDirected: true);
        graph.Link(0, 1);
        graph.Link(1, 2);

        Assert.Equal([0, 5, 10], graph.DistancesFrom(0));
        Assert.Equal(OverlayGraph.Unreachable, graph.Diameter().Latency);
        Assert.Equal([1, 0], graph.Diameter().Path);
    }

    private static int[,] FloydWarshall(OverlayGraph graph, LatencyMatrix latencies)
    {
        int[,] distances = new int[graph.Count, graph.Count];
        for (int from = 0; from < graph.Count; from++)
        {
            for (int to = 0; to < graph.Count; to++)
            {
                distances[from, to] = from == to ? 0
                    : graph.IsLinked(from, to) ? latencies[from, to] : int.MaxValue / 2;
            }
        }

        for (int middle = 0; middle < graph.Count; middle++)
        {
            for (int from = 0; from < graph.Count; from++)
            {
                for (int to = 0; to < graph.Count; to++)
                {
                    int through = distances[from, middle] + distances[middle, to];
                    distances[from, to] = Math.Min(distances[from, to], through);
                }
            }
        }

        return distances;
    }
}
