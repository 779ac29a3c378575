using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>The result of an overlay builder.</summary>
/// <param name="Graph">The undirected links.</param>
/// <param name="Rings">
/// The rings, or null if the overlay does not consist of rings. Only rings can be installed.
/// </param>
public sealed record BuiltOverlay(OverlayGraph Graph, RingSet? Rings)
{
    /// <summary>An overlay of rings.</summary>
    internal static BuiltOverlay Of(RingSet rings, LatencyMatrix latencies) => new(rings.ToGraph(latencies), rings);
}
