using Swarm.Core.Topology;

namespace Swarm.Overlay.Learned;

/// <summary>
/// The state of an incremental ring construction: a walk that links each node to the previous one, visits every node
/// once, returns to its start, and repeats until there are enough rings.
/// </summary>
internal sealed class RingWalk
{
    private readonly int[] _order;
    private readonly bool[] _visited;
    private readonly int[] _choices;
    private int _visits;

    internal RingWalk(LatencyMatrix latencies, int rings, int start)
    {
        Graph = new OverlayGraph(latencies, isDirected: false);
        Rings = rings;
        _order = new int[Nodes * rings];
        _visited = new bool[Nodes];
        _choices = new int[Nodes];
        Visit(start);
    }

    /// <summary>The links so far.</summary>
    internal OverlayGraph Graph { get; }

    internal int Nodes => Graph.Count;

    internal int Rings { get; }

    /// <summary>The walk's current node.</summary>
    internal int Current { get; private set; }

    internal bool IsDone => _visits == _order.Length;

    /// <summary>How many links the rings have so far.</summary>
    internal int Links => IsDone ? _visits : _visits - 1;

    /// <summary>Whether the current ring has visited a node.</summary>
    internal bool IsVisited(int node) => _visited[node];

    /// <summary>The ends of a link, in the order in which they were made.</summary>
    internal (int From, int To) Link(int link) =>
        (_order[link], _order[(link + 1) % Nodes == 0 ? link + 1 - Nodes : link + 1]);

    /// <summary>
    /// The candidates for the next node: the unvisited nodes, preferring those not yet linked to the current one.
    /// </summary>
    internal ReadOnlySpan<int> Choices()
    {
        int count = Choose(isLinked: false);
        return _choices.AsSpan(0, count > 0 ? count : Choose(isLinked: true));
    }

    /// <summary>
    /// Links the current node to the next and moves there. After a ring's last node, it closes the ring.
    /// </summary>
    internal void Go(int next)
    {
        Graph.Link(Current, next);
        Visit(next);
        if (_visits % Nodes == 0)
        {
            int start = _order[_visits - Nodes];
            Graph.Link(next, start);
            if (!IsDone)
            {
                Array.Clear(_visited);
                Visit(start);
            }
        }
    }

    internal RingSet ToSet() => new([.. _order.Chunk(Nodes)]);

    private void Visit(int node)
    {
        Current = node;
        _visited[node] = true;
        _order[_visits++] = node;
    }

    private int Choose(bool isLinked)
    {
        int count = 0;
        for (int node = 0; node < Nodes; node++)
        {
            if (!_visited[node] && Graph.IsLinked(Current, node) == isLinked)
            {
                _choices[count++] = node;
            }
        }

        return count;
    }
}
