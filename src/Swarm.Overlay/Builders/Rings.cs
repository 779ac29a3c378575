using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>Builds single random and nearest-neighbour rings.</summary>
internal static class Rings
{
    /// <summary>A uniformly random ring (Fisher and Yates).</summary>
    internal static int[] Random(int nodes, Rng rng)
    {
        int[] order = [.. Enumerable.Range(0, nodes)];
        for (int left = nodes - 1; left > 0; left--)
        {
            int other = (int)rng.Below(left + 1);
            (order[left], order[other]) = (order[other], order[left]);
        }

        return order;
    }

    /// <summary>
    /// A nearest-neighbour ring. It prefers nodes that the graph does not already link to the current one, and ties go
    /// to the first node.
    /// </summary>
    internal static int[] Nearest(LatencyMatrix latencies, OverlayGraph graph, Rng rng)
    {
        int[] order = new int[latencies.Count];
        bool[] visited = new bool[latencies.Count];
        order[0] = (int)rng.Below(latencies.Count);
        visited[order[0]] = true;
        for (int at = 1; at < order.Length; at++)
        {
            order[at] = NearestOf(latencies.Row(order[at - 1]), visited, graph.LinksOf(order[at - 1]));
            visited[order[at]] = true;
        }

        return order;
    }

    /// <summary>Links each node of a ring with the next.</summary>
    internal static void Join(OverlayGraph graph, int[] order)
    {
        for (int at = 0; at < order.Length; at++)
        {
            graph.Link(order[at], order[(at + 1) % order.Length]);
        }
    }

    private static int NearestOf(ReadOnlySpan<int> row, bool[] visited, IReadOnlyList<int> linked)
    {
        (int fresh, int any) = (-1, -1);
        for (int node = 0; node < row.Length; node++)
        {
            if (visited[node])
            {
                continue;
            }

            if (any < 0 || row[node] < row[any])
            {
                any = node;
            }

            if ((fresh < 0 || row[node] < row[fresh]) && !linked.Contains(node))
            {
                fresh = node;
            }
        }

        return fresh >= 0 ? fresh : any;
    }
}
