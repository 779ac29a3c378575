using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Matrices;

namespace Swarm.Benchmarks.Overlay;

/// <summary>
/// Reproduces the published diameters of DGRO's baselines (directed links, normal latencies, 500 nodes, out-degree 8),
/// so that comparisons with them are valid.
/// </summary>
internal static class DirectedBaselines
{
    private const int Nodes = 500;
    private const int Links = 8;
    private const int Draws = 6;
    private const int Unit = 1000;

    private static readonly (string Name, double Published, Action<LatencyMatrix, OverlayGraph, Rng> Build)[] s_all =
    [
        ("chord", 36.85, (_, graph, rng) => ChordBuilder.Link(graph, Rings.Random(Nodes, rng), Links)),
        ("chord_nearest", 33.83, (latencies, graph, rng) =>
            ChordBuilder.Link(graph, Rings.Nearest(latencies, graph, rng), Links)),
        ("rapid", 22.39, (_, graph, rng) => AddRandom(graph, Links, rng)),
        ("nearest_and_random", 19.56, (latencies, graph, rng) =>
        {
            Rings.Join(graph, Rings.Nearest(latencies, graph, rng));
            AddRandom(graph, Links - 1, rng);
        }),
    ];

    internal static void Run(BenchmarkReport figures)
    {
        figures.WriteLine(
            $"published figures reproduced: normal latencies, N={Nodes}, {Links} links one way, mean of {Draws}");
        foreach ((string name, double published, Action<LatencyMatrix, OverlayGraph, Rng> build) in s_all)
        {
            double mean = Enumerable.Range(1, Draws).Average(seed => Diameter(build, (ulong)seed));
            figures.Record($"overlay.published.{name}", mean);
            figures.WriteLine(FormattableString.Invariant(
                $"  {name,-22} {mean,7:0.00}  published {published,7:0.00}  {(mean / published) - 1,7:+0.0 %;-0.0 %}"));
        }
    }

    private static double Diameter(Action<LatencyMatrix, OverlayGraph, Rng> build, ulong seed)
    {
        Rng rng = new(seed);
        LatencyMatrix latencies = new(Nodes, (_, _) => LatencySampler.Normal(5 * Unit, Unit, Unit, rng));
        OverlayGraph graph = new(latencies, isDirected: true);
        build(latencies, graph, rng);
        return (double)graph.Diameter().Latency / Unit;
    }

    private static void AddRandom(OverlayGraph graph, int rings, Rng rng)
    {
        for (int ring = 0; ring < rings; ring++)
        {
            Rings.Join(graph, Rings.Random(Nodes, rng));
        }
    }
}
