using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>
/// Perigee's preference for near neighbours (Mao and others, PODC 2020), in the form that DGRO uses as a baseline: a
/// random ring, plus links from each node to the nearest nodes that have not been chosen too often.
/// </summary>
internal sealed class PerigeeBuilder : IOverlayBuilder
{
    /// <inheritdoc/>
    public string Name => "perigee";

    /// <inheritdoc/>
    public string Description => "Perigee with a random ring: each node links to near nodes of low degree";

    /// <inheritdoc/>
    public BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng)
    {
        OverlayGraph graph = new(latencies, isDirected: false);
        int[] order = Rings.Random(latencies.Count, rng);
        Rings.Join(graph, order);
        Link(graph, latencies, order, rings);
        return new BuiltOverlay(graph, null);
    }

    /// <summary>Adds the given number of outgoing links to every node, counting its ring link.</summary>
    internal static void Link(OverlayGraph graph, LatencyMatrix latencies, int[] order, int links)
    {
        int[] chosen = new int[latencies.Count];
        Array.Fill(chosen, 1);
        foreach (int node in order)
        {
            IEnumerable<int> choice = Enumerable.Range(0, latencies.Count)
                .Where(other => other != node && chosen[other] < links)
                .OrderBy(other => latencies[node, other])
                .Take(links - 1);
            foreach (int other in choice.ToList())
            {
                chosen[other] += graph.IsLinked(node, other) ? 0 : 1;
                graph.Link(node, other);
            }
        }
    }
}
