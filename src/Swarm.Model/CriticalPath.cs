namespace Swarm.Model;

/// <summary>Topological order, cycle detection and longest paths for a campaign DAG.</summary>
internal static class CriticalPath
{
    private const long UnknownMicros = 1_000_000;
    private const int MaxNamedInCycle = 20;

    /// <summary>
    /// A topological order by Kahn's algorithm (Communications of the ACM 5, 1962); it is shorter than the graph when
    /// there is a cycle.
    /// </summary>
    internal static List<int> Order(AdjacencyList parents, AdjacencyList children)
    {
        int[] open = new int[parents.Count];
        Queue<int> free = new();
        for (int i = 0; i < open.Length; i++)
        {
            open[i] = parents.Of(i).Length;
            if (open[i] == 0)
            {
                free.Enqueue(i);
            }
        }

        List<int> order = new(open.Length);
        while (free.TryDequeue(out int node))
        {
            order.Add(node);
            foreach (int child in children.Of(node))
            {
                if (--open[child] == 0)
                {
                    free.Enqueue(child);
                }
            }
        }

        return order;
    }

    /// <summary>One cycle, each member depending on the one before it; empty if there is none.</summary>
    internal static List<int> FindCycle(AdjacencyList parents, AdjacencyList children)
    {
        List<int> order = Order(parents, children);
        if (order.Count == parents.Count)
        {
            return [];
        }

        HashSet<int> ordered = [.. order];
        int node = Enumerable.Range(0, parents.Count).First(i => !ordered.Contains(i));
        List<int> path = [];
        Dictionary<int, int> seen = [];
        while (seen.TryAdd(node, path.Count))
        {
            path.Add(node);
            node = FirstUnordered(parents.Of(node), ordered);
        }

        List<int> cycle = path[seen[node]..];
        cycle.Reverse();
        return cycle;
    }

    /// <summary>A cycle for a message, from its last member back to it, such as <c>c -> a -> b -> c</c>.</summary>
    internal static string DescribeCycle(List<int> cycle, Func<int, string> name) =>
        string.Join(" -> ", cycle.Prepend(cycle[^1]).Take(MaxNamedInCycle).Select(name))
        + (cycle.Count >= MaxNamedInCycle ? " -> …" : "");

    /// <summary>The longest path from each activity to the end, in microseconds of expected time.</summary>
    internal static long[] Ranks(IReadOnlyList<ActivitySpec> activities, AdjacencyList parents, AdjacencyList children)
    {
        long[] ranks = new long[activities.Count];
        List<int> order = Order(parents, children);
        for (int i = order.Count - 1; i >= 0; i--)
        {
            int node = order[i];
            ranks[node] = RankOf(activities, node, children.Of(node), ranks);
        }

        return ranks;
    }

    /// <summary>
    /// The rank of an activity with these children. Those of later appends do not count, or each round of a loop would
    /// raise the ranks of all rounds before it.
    /// </summary>
    internal static long RankOf(
        IReadOnlyList<ActivitySpec> activities, int node, ReadOnlySpan<int> children, IReadOnlyList<long> ranks)
    {
        (ActivitySpec activity, long below) = (activities[node], 0);
        foreach (int child in children)
        {
            below = activities[child].Append == activity.Append ? Math.Max(below, ranks[child]) : below;
        }

        return below + (activity.ExpectedTime is { } time ? (long)time.TotalMicroseconds : UnknownMicros);
    }

    private static int FirstUnordered(ReadOnlySpan<int> nodes, HashSet<int> ordered)
    {
        foreach (int node in nodes)
        {
            if (!ordered.Contains(node))
            {
                return node;
            }
        }

        throw Invariant.Unreachable(nodes.Length);
    }
}
