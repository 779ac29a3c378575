using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>
/// DGRO's ring selection, as in its evaluation (Wu and others, arXiv 2410.11142): tries every number of
/// nearest-neighbour rings with a few random draws each, and keeps the overlay with the smallest diameter.
/// </summary>
internal sealed class BestMixBuilder : IOverlayBuilder
{
    private const int Draws = 3;

    /// <inheritdoc/>
    public string Name => "mixed";

    /// <inheritdoc/>
    public string Description =>
        "DGRO's ring selection: the best mix of nearest-neighbour and random rings, from 3 draws of each";

    /// <inheritdoc/>
    public BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng) =>
        (from nearest in Enumerable.Range(0, rings + 1)
         from draw in Enumerable.Range(0, Draws)
         select BuiltOverlay.Of(RingMixBuilder.Draw(latencies, rings, nearest, rng), latencies))
        .MinBy(built => built.Graph.Diameter().Latency)!;
}
