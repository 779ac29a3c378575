using System.Numerics;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>
/// Chord's fingers (Stoica and others, SIGCOMM 2001): each node on one ring links to the nodes 1, 2, 4, ... positions
/// ahead.
/// </summary>
internal sealed class ChordBuilder : IOverlayBuilder
{
    /// <inheritdoc/>
    public string Name => "chord";

    /// <inheritdoc/>
    public string Description => "Chord: a random ring with links to the nodes 1, 2, 4, ... positions ahead";

    /// <inheritdoc/>
    public BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng)
    {
        OverlayGraph graph = new(latencies, isDirected: false);
        Link(graph, Rings.Random(latencies.Count, rng), rings);
        return new BuiltOverlay(graph, null);
    }

    /// <summary>
    /// Makes a ring of each finger. That is exact for an odd number of nodes. Otherwise a finger forms several cycles,
    /// and one link of each leads to the next cycle instead.
    /// </summary>
    public RingSet BuildRings(LatencyMatrix latencies, int rings, Rng rng)
    {
        int[] order = Rings.Random(latencies.Count, rng);
        return new RingSet([.. Enumerable.Range(0, rings).Select(finger => RingOf(1 << finger))]);

        int[] RingOf(int step)
        {
            int cycle = order.Length / (int)BigInteger.GreatestCommonDivisor(order.Length, step);
            return [.. order.Select((_, at) => order[((at * step) + (at / cycle)) % order.Length])];
        }
    }

    /// <summary>Adds the given number of fingers to every node.</summary>
    internal static void Link(OverlayGraph graph, int[] order, int fingers)
    {
        for (int finger = 0; finger < fingers; finger++)
        {
            for (int at = 0; at < order.Length; at++)
            {
                graph.Link(order[at], order[(int)((at + (1L << finger)) % order.Length)]);
            }
        }
    }
}
