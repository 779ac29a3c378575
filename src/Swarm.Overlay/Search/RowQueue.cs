namespace Swarm.Overlay.Search;

/// <summary>Rows ordered by descending excess, which decides soonest whether a move is acceptable.</summary>
internal sealed class RowQueue(DistanceMatrix rows)
{
    private readonly int[] _rows = new int[rows.Count];
    private readonly long[] _keys = new long[rows.Count];
    private int _count;
    private int _exceeding;

    internal ReadOnlySpan<int> Rows => _rows.AsSpan(0, _count);

    internal void Clear() => _count = _exceeding = 0;

    internal void Add(int row)
    {
        long excess = rows.ExcessOf(row);
        _rows[_count++] = row;
        if (excess > 0)
        {
            _keys[_exceeding] = -excess;
            (_rows[_exceeding], _rows[_count - 1]) = (row, _rows[_exceeding]);
            _exceeding++;
        }
    }

    /// <summary>Sorts the rows. Those without an excess come last, in any order.</summary>
    internal void Sort() => Array.Sort(_keys, _rows, 0, _exceeding);
}
