using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>An algorithm that chooses an overlay's links from a full latency matrix.</summary>
public interface IOverlayBuilder
{
    /// <summary>Its name on the command line.</summary>
    string Name { get; }

    /// <summary>A one-sentence description, with its source.</summary>
    string Description { get; }

    /// <summary>Builds an overlay. The same input gives the same links on every machine.</summary>
    /// <param name="latencies">The latency of every pair.</param>
    /// <param name="rings">The number of rings. A node gets up to twice as many links.</param>
    /// <param name="rng">The source of randomness.</param>
    BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng);

    /// <summary>Builds the overlay as rings, which a swarm can install; null if it has no such form.</summary>
    RingSet? BuildRings(LatencyMatrix latencies, int rings, Rng rng) => Build(latencies, rings, rng).Rings;
}
