namespace Swarm.Core.Overlay;

/// <summary>
/// Some rings, each of which visits every node once. Their links are used both ways, so that a node has at most twice
/// as many neighbours as there are rings, and one whole ring is enough to reach everybody.
/// </summary>
public sealed class RingSet
{
    private readonly int[][] _orders;

    /// <summary>Makes a set from the order in which each ring visits the nodes.</summary>
    /// <exception cref="InvariantViolationException">These are no such rings: see <see
    /// cref="ProblemOf(IReadOnlyList{IReadOnlyList{int}}, int)"/>.</exception>
    public RingSet(IReadOnlyList<IReadOnlyList<int>> orders)
    {
        ArgumentNullException.ThrowIfNull(orders);
        Nodes = orders.Count == 0 ? 0 : orders[0].Count;
        string? problem = ProblemOf(orders, Nodes);
        Invariant.That(problem is null, problem ?? "");
        _orders = [.. orders.Select(order => order.ToArray())];
    }

    /// <summary>How many nodes each ring visits.</summary>
    public int Nodes { get; }

    /// <summary>How many rings there are.</summary>
    public int Count => _orders.Length;

    /// <summary>The order in which a ring visits the nodes; after the last comes the first.</summary>
    public ReadOnlySpan<int> Order(int ring) => _orders[ring];

    /// <summary>The orders of all rings.</summary>
    public IReadOnlyList<IReadOnlyList<int>> ToOrders() => [.. _orders.Select(order => order.ToArray())];

    /// <summary>Says in one sentence why some orders are no rings over so many nodes; null if they are.</summary>
    public static string? ProblemOf(IReadOnlyList<IReadOnlyList<int>> orders, int nodes)
    {
        ArgumentNullException.ThrowIfNull(orders);
        if (orders.Count == 0 || nodes < 1)
        {
            return "There is no ring.";
        }

        for (int ring = 0; ring < orders.Count; ring++)
        {
            if (ProblemOf(orders[ring], nodes) is { } problem)
            {
                return $"Ring {ring} {problem}.";
            }
        }

        return null;
    }

    /// <summary>
    /// The SHA-256 of the rings, each begun at node 0 in the direction of the smaller neighbour: how a ring is written
    /// down does not matter, which rings there are does.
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

    private static string? ProblemOf(IReadOnlyList<int> order, int nodes)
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
