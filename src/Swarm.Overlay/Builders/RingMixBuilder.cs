using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>
/// Builds some nearest-neighbour rings, then random ones. With none it is the overlay of RAPID (Suresh and others,
/// USENIX ATC 2018); with all it is that of DGRO's testbed (Wu and others, arXiv 2410.11142).
/// </summary>
/// <param name="name">The builder's name.</param>
/// <param name="description">Its description.</param>
/// <param name="nearest">Maps the number of rings to the number of nearest-neighbour rings.</param>
internal sealed class RingMixBuilder(string name, string description, Func<int, int> nearest) : IOverlayBuilder
{
    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Description => description;

    /// <inheritdoc/>
    public BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng) =>
        BuiltOverlay.Of(Draw(latencies, rings, Math.Min(rings, nearest(rings)), rng), latencies);

    /// <summary>Draws a mix.</summary>
    internal static RingSet Draw(LatencyMatrix latencies, int rings, int nearest, Rng rng)
    {
        OverlayGraph graph = new(latencies, isDirected: false);
        List<int[]> orders = [];
        while (orders.Count < rings)
        {
            orders.Add(orders.Count < nearest
                ? Rings.Nearest(latencies, graph, rng)
                : Rings.Random(latencies.Count, rng));
            Rings.Join(graph, orders[^1]);
        }

        return new RingSet(orders);
    }
}
