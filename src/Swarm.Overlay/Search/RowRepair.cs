using Swarm.Core.Topology;

namespace Swarm.Overlay.Search;

/// <summary>
/// Repairs one row of distances after a move, visiting only the nodes whose distance changes: first those that lose
/// their shortest path, then those that gain a shorter one (after Ramalingam and Reps, 1996).
/// </summary>
internal sealed class RowRepair(RingLinks links, DistanceMatrix rows)
{
    private readonly DistanceHeap _heap = new();
    private readonly List<int> _affected = [];
    private readonly int[] _queued = new int[links.Nodes];
    private readonly int[] _lost = new int[links.Nodes];
    private readonly int[] _recorded = new int[links.Nodes];
    private int _round;

    /// <summary>Repairs a row after the move's links were swapped.</summary>
    internal void Repair(int row, in RingMove move)
    {
        _round++;
        int since = rows.ChangeCount;
        Span<int> distances = rows.BeginRow(row);
        FindLost(distances, move);
        Reconnect(row, distances);
        Shorten(row, distances, move.A, move.C);
        Shorten(row, distances, move.B, move.D);
        Propagate(row, distances);
        rows.EndRow(row, since);
    }

    // Finds, in order of distance, the nodes that no neighbour keeps at their old distance.
    private void FindLost(ReadOnlySpan<int> distances, in RingMove move)
    {
        _affected.Clear();
        _heap.Clear();
        QueueFarEnd(distances, move.A, move.B);
        QueueFarEnd(distances, move.C, move.D);
        while (_heap.Count > 0)
        {
            (int distance, int node) = _heap.Pop();
            ReadOnlySpan<int> neighbours = links.NeighboursOf(node);
            ReadOnlySpan<int> weights = links.WeightsOf(node);
            if (HasOtherPath(distances, neighbours, weights, distance))
            {
                continue;
            }

            _lost[node] = _round;
            _affected.Add(node);
            for (int slot = 0; slot < neighbours.Length; slot++)
            {
                int next = neighbours[slot];
                if (distances[next] == distance + weights[slot] && _queued[next] != _round)
                {
                    _queued[next] = _round;
                    _heap.Push(distances[next], next);
                }
            }
        }
    }

    private void QueueFarEnd(ReadOnlySpan<int> distances, int a, int b)
    {
        int weight = links.Weight(a, b);
        int far = distances[b] - distances[a] == weight ? b : distances[a] - distances[b] == weight ? a : -1;
        if (far >= 0 && _queued[far] != _round)
        {
            _queued[far] = _round;
            _heap.Push(distances[far], far);
        }
    }

    private bool HasOtherPath(
        ReadOnlySpan<int> distances, ReadOnlySpan<int> neighbours, ReadOnlySpan<int> weights, int distance)
    {
        for (int slot = 0; slot < neighbours.Length; slot++)
        {
            if (distances[neighbours[slot]] + weights[slot] <= distance && _lost[neighbours[slot]] != _round)
            {
                return true;
            }
        }

        // The source node needs no path.
        return distance == 0;
    }

    private void Reconnect(int row, Span<int> distances)
    {
        foreach (int node in _affected)
        {
            ReadOnlySpan<int> neighbours = links.NeighboursOf(node);
            ReadOnlySpan<int> weights = links.WeightsOf(node);
            int best = OverlayGraph.Unreachable;
            for (int slot = 0; slot < neighbours.Length; slot++)
            {
                if (_lost[neighbours[slot]] != _round)
                {
                    best = Math.Min(best, distances[neighbours[slot]] + weights[slot]);
                }
            }

            Set(row, distances, node, best);
        }

        Propagate(row, distances);
    }

    private void Shorten(int row, Span<int> distances, int a, int b)
    {
        int weight = links.Weight(a, b);
        if (distances[a] + weight < distances[b])
        {
            Set(row, distances, b, distances[a] + weight);
        }
        else if (distances[b] + weight < distances[a])
        {
            Set(row, distances, a, distances[b] + weight);
        }
    }

    // Dijkstra's algorithm from the nodes that were set.
    private void Propagate(int row, Span<int> distances)
    {
        while (_heap.Count > 0)
        {
            (int distance, int node) = _heap.Pop();
            if (distance > distances[node])
            {
                continue;
            }

            ReadOnlySpan<int> neighbours = links.NeighboursOf(node);
            ReadOnlySpan<int> weights = links.WeightsOf(node);
            for (int slot = 0; slot < neighbours.Length; slot++)
            {
                int through = distance + weights[slot];
                if (through < distances[neighbours[slot]])
                {
                    Set(row, distances, neighbours[slot], through);
                }
            }
        }
    }

    private void Set(int row, Span<int> distances, int node, int distance)
    {
        if (_recorded[node] != _round)
        {
            _recorded[node] = _round;
            rows.RecordChange(row, node, distances[node]);
        }

        distances[node] = distance;
        if (distance != OverlayGraph.Unreachable)
        {
            _heap.Push(distance, node);
        }
    }
}
