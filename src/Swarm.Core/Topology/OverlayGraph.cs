namespace Swarm.Core.Topology;

/// <summary>The forwarding links of an overlay, weighted by latency.</summary>
public sealed class OverlayGraph
{
    /// <summary>The distance of an unreachable node.</summary>
    public const int Unreachable = int.MaxValue;

    private readonly LatencyMatrix _latencies;
    private readonly bool _isDirected;
    private readonly List<int>[] _links;

    /// <summary>Creates a graph without links.</summary>
    public OverlayGraph(LatencyMatrix latencies, bool isDirected)
    {
        ArgumentNullException.ThrowIfNull(latencies);
        _latencies = latencies;
        _isDirected = isDirected;
        _links = new List<int>[latencies.Count];
        for (int node = 0; node < _links.Length; node++)
        {
            _links[node] = [];
        }
    }

    /// <summary>The number of nodes.</summary>
    public int Count => _links.Length;

    /// <summary>The maximum out-degree.</summary>
    public int MaxDegree => _links.Max(links => links.Count);

    /// <summary>The nodes to which a node forwards.</summary>
    public IReadOnlyList<int> LinksOf(int node) => _links[node];

    /// <summary>Whether a node forwards to another.</summary>
    public bool IsLinked(int from, int to) => _links[from].Contains(to);

    /// <summary>Adds a link, if it is not there and its ends differ.</summary>
    public void Link(int from, int to)
    {
        if (from == to || IsLinked(from, to))
        {
            return;
        }

        _links[from].Add(to);
        if (!_isDirected)
        {
            _links[to].Add(from);
        }
    }

    /// <summary>The shortest-path latency from one node to every node.</summary>
    public int[] DistancesFrom(int source)
    {
        int[] distances = new int[Count];
        Measure(source, distances, new DistanceHeap(), null);
        return distances;
    }

    /// <summary>The longest shortest path. A tie goes to the first pair in node order.</summary>
    public OverlayDiameter Diameter()
    {
        int[] distances = new int[Count];
        DistanceHeap heap = new();
        (int latency, int from, int to) = (-1, 0, 0);
        for (int source = 0; source < Count; source++)
        {
            Measure(source, distances, heap, null);
            for (int node = 0; node < Count; node++)
            {
                if (distances[node] > latency)
                {
                    (latency, from, to) = (distances[node], source, node);
                }
            }
        }

        return new OverlayDiameter(latency, latency == Unreachable ? [from, to] : PathBetween(from, to));
    }

    /// <summary>Whether the graph stays connected when some nodes fail.</summary>
    public bool IsConnectedWithout(IReadOnlySet<int> failed)
    {
        ArgumentNullException.ThrowIfNull(failed);
        HashSet<int> reached = [];
        Stack<int> open = new([.. Enumerable.Range(0, Count).Where(node => !failed.Contains(node)).Take(1)]);
        while (open.TryPop(out int node))
        {
            if (reached.Add(node))
            {
                foreach (int next in _links[node].Where(next => !failed.Contains(next)))
                {
                    open.Push(next);
                }
            }
        }

        return reached.Count == Count - failed.Count;
    }

    private List<int> PathBetween(int from, int to)
    {
        int[] previous = new int[Count];
        Measure(from, new int[Count], new DistanceHeap(), previous);
        List<int> path = [to];
        while (path[^1] != from)
        {
            path.Add(previous[path[^1]]);
        }

        path.Reverse();
        return path;
    }

    // Dijkstra's algorithm.
    private void Measure(int source, int[] distances, DistanceHeap heap, int[]? previous)
    {
        Array.Fill(distances, Unreachable);
        distances[source] = 0;
        heap.Clear();
        heap.Push(0, source);
        while (heap.Count > 0)
        {
            (int distance, int node) = heap.Pop();
            if (distance > distances[node])
            {
                continue;
            }

            ReadOnlySpan<int> row = _latencies.Row(node);
            foreach (int next in _links[node])
            {
                int through = distance + row[next];
                if (through < distances[next])
                {
                    distances[next] = through;
                    previous?[next] = node;
                    heap.Push(through, next);
                }
            }
        }
    }
}
