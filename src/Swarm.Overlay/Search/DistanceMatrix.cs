using System.Numerics;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Search;

/// <summary>
/// The all-pairs distances of a ring search, each row's excess over a threshold, and an undo log for the move being
/// tried.
/// </summary>
internal sealed class DistanceMatrix
{
    // A sum of squares over all pairs of the largest matrix, and one row above it, must fit into 63 bits.
    private const int MaxUsualBits = 16;
    private const int MaxOver = 1 << 24;

    private readonly int[] _distances;
    private readonly long[] _excess;
    private readonly List<(int Row, long Excess)> _changedRows = [];
    private (int Cell, int Was)[] _changes = new (int, int)[1024];
    private int _changeCount;
    private int _shift;

    internal DistanceMatrix(RingLinks links)
    {
        Count = links.Nodes;
        _distances = new int[Count * Count];
        _excess = new long[Count];
        DistanceHeap heap = new();
        for (int row = 0; row < Count; row++)
        {
            Measure(links, row, heap);
        }
    }

    internal int Count { get; }

    /// <summary>The largest distance that has no excess.</summary>
    internal int Threshold { get; private set; }

    /// <summary>The sum of the squares by which distances exceed the threshold.</summary>
    internal long Excess { get; private set; }

    internal ReadOnlySpan<int> Row(int row) => _distances.AsSpan(row * Count, Count);

    internal long ExcessOf(int row) => _excess[row];

    /// <summary>The largest distance. If any exceeds the threshold, it is in a row with an excess.</summary>
    internal int Diameter()
    {
        int longest = 0;
        for (int row = 0; row < Count; row++)
        {
            if (_excess[row] > 0 || Excess == 0)
            {
                longest = Math.Max(longest, Longest(row));
            }
        }

        return longest;
    }

    /// <summary>Sets the threshold and recomputes all excesses.</summary>
    /// <param name="threshold">The new threshold.</param>
    /// <param name="diameter">The largest distance. Larger excesses are counted in coarser units.</param>
    internal void SetThreshold(int threshold, int diameter)
    {
        Threshold = threshold;
        _shift = Math.Max(0, BitOperations.Log2((uint)Math.Max(1, diameter - threshold)) - MaxUsualBits);
        Excess = 0;
        for (int row = 0; row < Count; row++)
        {
            long sum = 0;
            foreach (int distance in Row(row))
            {
                sum += Over(distance);
            }

            _excess[row] = sum;
            Excess += sum;
        }
    }

    /// <summary>Returns a row for writing. Call <see cref="RecordChange"/> before changing a cell.</summary>
    internal Span<int> BeginRow(int row)
    {
        _changedRows.Add((row, _excess[row]));
        return _distances.AsSpan(row * Count, Count);
    }

    /// <summary>Records a cell's old value.</summary>
    internal void RecordChange(int row, int column, int was)
    {
        if (_changeCount == _changes.Length)
        {
            Array.Resize(ref _changes, _changeCount * 2);
        }

        _changes[_changeCount++] = ((row * Count) + column, was);
    }

    /// <summary>The number of recorded changes.</summary>
    internal int ChangeCount => _changeCount;

    /// <summary>Updates a row's excess from the changes recorded since a position.</summary>
    internal void EndRow(int row, int since)
    {
        long difference = 0;
        for (int at = since; at < _changeCount; at++)
        {
            difference += Over(_distances[_changes[at].Cell]) - Over(_changes[at].Was);
        }

        _excess[row] += difference;
        Excess += difference;
    }

    /// <summary>Commits the changes.</summary>
    internal void Accept()
    {
        _changedRows.Clear();
        _changeCount = 0;
    }

    /// <summary>Rolls back the changes.</summary>
    internal void Undo()
    {
        for (int at = _changeCount - 1; at >= 0; at--)
        {
            _distances[_changes[at].Cell] = _changes[at].Was;
        }

        foreach ((int row, long excess) in _changedRows)
        {
            Excess += excess - _excess[row];
            _excess[row] = excess;
        }

        _changedRows.Clear();
        _changeCount = 0;
    }

    private long Over(int distance)
    {
        if (distance <= Threshold)
        {
            return 0;
        }

        long over = Math.Min((distance - Threshold) >> _shift, MaxOver);
        return over * over;
    }

    private int Longest(int row)
    {
        ReadOnlySpan<int> distances = Row(row);
        Vector<int> longest = default;
        int at = 0;
        for (; at <= distances.Length - Vector<int>.Count; at += Vector<int>.Count)
        {
            longest = Vector.Max(longest, new Vector<int>(distances[at..]));
        }

        int max = 0;
        for (int lane = 0; lane < Vector<int>.Count; lane++)
        {
            max = Math.Max(max, longest[lane]);
        }

        for (; at < distances.Length; at++)
        {
            max = Math.Max(max, distances[at]);
        }

        return max;
    }

    private void Measure(RingLinks links, int source, DistanceHeap heap)
    {
        Span<int> row = _distances.AsSpan(source * Count, Count);
        row.Fill(OverlayGraph.Unreachable);
        row[source] = 0;
        heap.Push(0, source);
        while (heap.Count > 0)
        {
            (int distance, int node) = heap.Pop();
            if (distance > row[node])
            {
                continue;
            }

            ReadOnlySpan<int> neighbours = links.NeighboursOf(node);
            ReadOnlySpan<int> weights = links.WeightsOf(node);
            for (int slot = 0; slot < neighbours.Length; slot++)
            {
                int through = distance + weights[slot];
                if (through < row[neighbours[slot]])
                {
                    row[neighbours[slot]] = through;
                    heap.Push(through, neighbours[slot]);
                }
            }
        }
    }
}
