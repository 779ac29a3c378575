using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Search;

namespace Swarm.Overlay.Builders;

/// <summary>
/// Swarm's overlay builder: half nearest-neighbour and half random rings, improved by <see cref="RingSearch"/>.
/// </summary>
/// <param name="steps">The number of moves to try.</param>
internal sealed class SearchBuilder(int steps) : IOverlayBuilder
{
    /// <inheritdoc/>
    public string Name => "search";

    /// <inheritdoc/>
    public string Description => "Swarm's: nearest and random rings, improved by a ring-preserving local search";

    /// <inheritdoc/>
    public BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng)
    {
        RingSearch search = Begin(latencies, rings, rng);
        search.Run(steps);
        return BuiltOverlay.Of(search.Best, latencies);
    }

    /// <summary>
    /// Starts a search from the default initial rings. The lower bound is computed unless it is given.
    /// </summary>
    internal static RingSearch Begin(LatencyMatrix latencies, int rings, Rng rng, int? bound = null)
    {
        RingSet start = DrawStart(latencies, rings, rng);
        return new RingSearch(latencies, start, bound ?? LatencyBound.Of(latencies, 2 * rings), rng);
    }

    /// <summary>Draws the default initial rings.</summary>
    internal static RingSet DrawStart(LatencyMatrix latencies, int rings, Rng rng) =>
        RingMixBuilder.Draw(latencies, rings, (rings + 1) / 2, rng);
}
