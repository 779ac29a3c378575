using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay;
using Swarm.Overlay.Matrices;
using Swarm.Overlay.Search;

namespace Swarm.Lab.Backends.Sim;

/// <summary>Builds an overlay on a matrix that the seed draws, and measures its diameter.</summary>
internal static class OverlayRun
{
    internal static RunRecord Measure(OverlaySetup overlay, SiteMap sites, int seed)
    {
        Rng rng = new((ulong)seed);
        LatencyMatrix latencies = overlay.Least > 0
            ? new(overlay.Nodes, (_, _) => 1000 * (overlay.Least + (int)rng.Below(overlay.Most - overlay.Least + 1)))
            : LatencySampler.Resize(
                new LatencyTable(sites.Names, new(sites.Names.Count, (from, to) => (int)sites.Micros[from][to]), 0),
                overlay.Nodes,
                rng).Latencies;
        int diameter = OverlayBuilders.All(overlay.Steps).First(builder => builder.Name == overlay.Builder)
            .Build(latencies, overlay.Rings, rng).Graph.Diameter().Latency;
        return new RunRecord
        {
            Seed = seed,
            Agents = overlay.Nodes,
            Metrics = new Dictionary<string, double>
            {
                [Metric.Diameter.Key] = diameter / 1000.0,
                [Metric.DiameterRatio.Key] = diameter / Math.Max(1.0, LatencyBound.Of(latencies, 2 * overlay.Rings)),
            },
        };
    }
}
