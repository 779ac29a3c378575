namespace Swarm.Core.Topology;

/// <summary>
/// Adapts rings to a membership change without any message: members that left are skipped, and each joiner is inserted
/// where it lengthens the ring least. It is a pure function, so members with the same rings and latencies get the same
/// result.
/// </summary>
public static class RingChange
{
    /// <summary>Computes the rings of the next view.</summary>
    /// <param name="rings">The rings of the previous view.</param>
    /// <param name="places">Each node's index in the next view; negative if it left.</param>
    /// <param name="latencies">The latencies of the next view. Nodes without a previous index are joiners.</param>
    public static RingSet Follow(RingSet rings, IReadOnlyList<int> places, LatencyMatrix latencies)
    {
        ArgumentNullException.ThrowIfNull(rings);
        ArgumentNullException.ThrowIfNull(places);
        ArgumentNullException.ThrowIfNull(latencies);
        Invariant.That(places.Count == rings.Nodes, "every node of the rings has a new index or has left");
        int[] joined = [.. Enumerable.Range(0, latencies.Count).Except(places)];
        List<List<int>> orders = [];
        for (int ring = 0; ring < rings.Count; ring++)
        {
            List<int> order = [];
            foreach (int node in rings.Order(ring))
            {
                if (places[node] >= 0)
                {
                    order.Add(places[node]);
                }
            }

            orders.Add(order);
        }

        foreach (int node in joined)
        {
            Insert(orders, node, latencies);
        }

        return new RingSet(orders);
    }

    // Avoid repeating a neighbour, so that a joiner's links reach as many nodes as possible.
    private static void Insert(List<List<int>> orders, int node, LatencyMatrix latencies)
    {
        HashSet<int> linked = [];
        foreach (List<int> order in orders)
        {
            int place = Cheapest(order, node, linked, latencies);
            if (order.Count > 0)
            {
                linked.Add(order[place]);
                linked.Add(order[(place + 1) % order.Count]);
            }

            order.Insert(Math.Min(place + 1, order.Count), node);
        }
    }

    // The insertion point that lengthens the ring least, preferring points without an existing neighbour.
    private static int Cheapest(List<int> order, int node, HashSet<int> linked, LatencyMatrix latencies)
    {
        ReadOnlySpan<int> row = latencies.Row(node);
        (int best, long least) = (0, long.MaxValue);
        for (int place = 0; place < order.Count; place++)
        {
            int a = order[place];
            int b = order[place + 1 < order.Count ? place + 1 : 0];
            long cost = (long)row[a] + row[b] - latencies[a, b]
                + (linked.Contains(a) || linked.Contains(b) ? int.MaxValue : 0);
            if (cost < least)
            {
                (best, least) = (place, cost);
            }
        }

        return best;
    }
}
