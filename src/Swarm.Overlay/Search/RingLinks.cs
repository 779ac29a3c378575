using Swarm.Core.Topology;

namespace Swarm.Overlay.Search;

/// <summary>
/// The mutable rings of a search: each ring's node order, each node's position, and each node's links with their
/// latencies. A node has two links per ring, even if rings share a link.
/// </summary>
internal sealed class RingLinks
{
    private readonly LatencyMatrix _latencies;
    private readonly int[][] _orders;
    private readonly int[][] _positions;
    private readonly int[] _neighbours;
    private readonly int[] _weights;

    internal RingLinks(LatencyMatrix latencies, RingSet rings)
    {
        _latencies = latencies;
        Degree = 2 * rings.Count;
        _orders = [.. Enumerable.Range(0, rings.Count).Select(ring => rings.Order(ring).ToArray())];
        _positions = [.. _orders.Select(order => new int[order.Length])];
        _neighbours = new int[rings.Nodes * Degree];
        _weights = new int[_neighbours.Length];
        for (int ring = 0; ring < _orders.Length; ring++)
        {
            IndexRing(ring);
        }
    }

    /// <summary>The number of links per node: two per ring.</summary>
    internal int Degree { get; }

    internal int Rings => _orders.Length;

    internal int Nodes => _latencies.Count;

    internal ReadOnlySpan<int> NeighboursOf(int node) => _neighbours.AsSpan(node * Degree, Degree);

    internal ReadOnlySpan<int> WeightsOf(int node) => _weights.AsSpan(node * Degree, Degree);

    internal int Weight(int a, int b) => _latencies[a, b];

    internal bool IsLinked(int a, int b) => NeighboursOf(a).Contains(b);

    internal RingSet ToSet() => new(_orders);

    /// <summary>The move that links two nodes, or their predecessors, in a ring; null if there is none.</summary>
    internal RingMove? MoveAt(int ring, int x, int y, int shift)
    {
        int[] order = _orders[ring];
        int last = order.Length - 1;
        int i = _positions[ring][x] - shift;
        int j = _positions[ring][y] - shift;
        (i, j) = (Math.Min(i < 0 ? last : i, j < 0 ? last : j), Math.Max(i < 0 ? last : i, j < 0 ? last : j));
        if (j - i < 2 || (i == 0 && j == last))
        {
            return null;
        }

        RingMove move = new(ring, i, j, order[i], order[i + 1], order[j], order[j == last ? 0 : j + 1]);
        return move.A == move.D || move.B == move.C ? null : move;
    }

    /// <summary>The change in total link latency that a move causes.</summary>
    internal int CostOf(in RingMove move) =>
        _latencies[move.A, move.C] + _latencies[move.B, move.D]
        - _latencies[move.A, move.B] - _latencies[move.C, move.D];

    /// <summary>Applies a move to the links. The orders are unchanged until <see cref="Reverse"/>.</summary>
    internal void Swap(in RingMove move)
    {
        Replace(move.Ring, move.A, move.B, move.C);
        Replace(move.Ring, move.B, move.A, move.D);
        Replace(move.Ring, move.C, move.D, move.A);
        Replace(move.Ring, move.D, move.C, move.B);
    }

    /// <summary>Undoes <see cref="Swap"/>.</summary>
    internal void SwapBack(in RingMove move)
    {
        Replace(move.Ring, move.A, move.C, move.B);
        Replace(move.Ring, move.B, move.D, move.A);
        Replace(move.Ring, move.C, move.A, move.D);
        Replace(move.Ring, move.D, move.B, move.C);
    }

    /// <summary>Reverses the shorter of the two ring segments between the new links.</summary>
    internal void Reverse(in RingMove move)
    {
        int[] order = _orders[move.Ring];
        int[] positions = _positions[move.Ring];
        int inner = move.Second - move.First;
        bool isInner = inner * 2 <= order.Length;
        int low = isInner ? move.First + 1 : move.Second + 1;
        int high = isInner ? move.Second : move.First + order.Length;
        for (; low < high; low++, high--)
        {
            int a = low < order.Length ? low : low - order.Length;
            int b = high < order.Length ? high : high - order.Length;
            (order[a], order[b]) = (order[b], order[a]);
            positions[order[a]] = a;
            positions[order[b]] = b;
        }
    }

    private void IndexRing(int ring)
    {
        int[] order = _orders[ring];
        for (int at = 0; at < order.Length; at++)
        {
            int node = order[at];
            int slot = (node * Degree) + (2 * ring);
            _positions[ring][node] = at;
            _neighbours[slot] = order[(at + order.Length - 1) % order.Length];
            _neighbours[slot + 1] = order[(at + 1) % order.Length];
            _weights[slot] = _latencies[node, _neighbours[slot]];
            _weights[slot + 1] = _latencies[node, _neighbours[slot + 1]];
        }
    }

    private void Replace(int ring, int node, int old, int fresh)
    {
        int slot = (node * Degree) + (2 * ring);
        slot += _neighbours[slot] == old ? 0 : 1;
        _neighbours[slot] = fresh;
        _weights[slot] = _latencies[node, fresh];
    }
}
