using Swarm.Core.Primitives;

namespace Swarm.Core.Topology;

/// <summary>
/// A set of rings, each of which visits every node once. Links are undirected, so a node has at most two neighbours per
/// ring, and any one intact ring connects all nodes.
/// </summary>
public sealed class RingSet
{
    private readonly int[][] _orders;

    /// <summary>Creates a set from the node order of each ring.</summary>
    /// <exception cref="InvariantViolationException">The orders are not valid rings.</exception>
    public RingSet(IReadOnlyList<IReadOnlyList<int>> orders)
    {
        ArgumentNullException.ThrowIfNull(orders);
        Nodes = orders.Count == 0 ? 0 : orders[0].Count;
        string? problem = Validate(orders, Nodes);
        Invariant.That(problem is null, problem ?? "");
        _orders = [.. orders.Select(order => order.ToArray())];
    }

    /// <summary>The number of nodes.</summary>
    public int Nodes { get; }

    /// <summary>The number of rings.</summary>
    public int Count => _orders.Length;

    /// <summary>The cyclic node order of a ring.</summary>
    public ReadOnlySpan<int> Order(int ring) => _orders[ring];

    /// <summary>The orders of all rings.</summary>
    public IReadOnlyList<IReadOnlyList<int>> ToOrders() => [.. _orders.Select(order => order.ToArray())];

    /// <summary>Why some orders are not rings over this many nodes; null if they are.</summary>
    public static string? Validate(IReadOnlyList<IReadOnlyList<int>> orders, int nodes)
    {
        ArgumentNullException.ThrowIfNull(orders);
        if (orders.Count == 0 || nodes < 1)
        {
            return "There is no ring.";
        }

        for (int ring = 0; ring < orders.Count; ring++)
        {
            if (Validate(orders[ring], nodes) is { } problem)
            {
                return $"Ring {ring} {problem}.";
            }
        }

        return null;
    }

    /// <summary>
    /// The SHA-256 of the rings in canonical form, each starting at node 0 towards its smaller neighbour. It does not
    /// depend on rotation or direction.
    /// </summary>
    public Digest Fingerprint()
    {
        CanonicalBytes bytes = new("swarm rings");
        bytes.Add(Nodes).Add(Count);
        foreach (int[] order in _orders)
        {
            int zero = Array.IndexOf(order, 0);
            int step = order[Next(zero, 1)] <= order[Next(zero, -1)] ? 1 : -1;
            for (int at = zero, left = Nodes; left > 0; at = Next(at, step), left--)
            {
                bytes.Add(order[at]);
            }
        }

        return bytes.Digest();
    }

    /// <summary>The default number of rings for a swarm of this size.</summary>
    public static int DefaultCount(int nodes) => Math.Clamp((int)Math.Log2(Math.Max(nodes, 1)), 2, 8);

    /// <summary>The graph of all links of all rings.</summary>
    public OverlayGraph ToGraph(LatencyMatrix latencies)
    {
        OverlayGraph graph = new(latencies, isDirected: false);
        AddTo(graph);
        return graph;
    }

    internal void AddTo(OverlayGraph graph)
    {
        foreach (int[] order in _orders)
        {
            for (int i = 0; i < order.Length; i++)
            {
                graph.Link(order[i], order[Next(i, 1)]);
            }
        }
    }

    private static string? Validate(IReadOnlyList<int> order, int nodes)
    {
        if (order.Count != nodes)
        {
            return $"visits {order.Count} nodes, not {nodes}";
        }

        bool[] visited = new bool[nodes];
        foreach (int node in order)
        {
            if (node < 0 || node >= nodes)
            {
                return $"visits node {node}, which does not exist";
            }

            if (visited[node])
            {
                return $"visits node {node} twice";
            }

            visited[node] = true;
        }

        return null;
    }

    private int Next(int at, int step) => (at + step + Nodes) % Nodes;
}
