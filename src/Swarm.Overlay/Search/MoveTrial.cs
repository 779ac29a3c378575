namespace Swarm.Overlay.Search;

/// <summary>
/// Tries a move: changes the links, repairs the distances, and rolls back as soon as the excess is certain to end above
/// a limit. Most moves are harmful, so most trials end after a few rows.
/// </summary>
internal sealed class MoveTrial(RingLinks links, DistanceMatrix rows)
{
    private readonly RowRepair _repair = new(links, rows);
    private readonly RowQueue _worse = new(rows);
    private readonly RowQueue _better = new(rows);

    /// <summary>Applies the move if the excess stays within the limit, and otherwise changes nothing.</summary>
    internal bool Try(in RingMove move, long limit)
    {
        SortRows(move);
        links.Swap(move);
        if (Fits(move, limit))
        {
            rows.Accept();
            links.Reverse(move);
            return true;
        }

        rows.Undo();
        links.SwapBack(move);
        return false;
    }

    // Finds the rows that the move affects. Distances are symmetric, so four rows are enough to decide this for all.
    private void SortRows(in RingMove move)
    {
        _worse.Clear();
        _better.Clear();
        ReadOnlySpan<int> a = rows.Row(move.A);
        ReadOnlySpan<int> b = rows.Row(move.B);
        ReadOnlySpan<int> c = rows.Row(move.C);
        ReadOnlySpan<int> d = rows.Row(move.D);
        int ab = links.Weight(move.A, move.B);
        int cd = links.Weight(move.C, move.D);
        int ac = links.Weight(move.A, move.C);
        int bd = links.Weight(move.B, move.D);
        for (int row = 0; row < a.Length; row++)
        {
            if (Math.Abs(a[row] - c[row]) > ac || Math.Abs(b[row] - d[row]) > bd)
            {
                _better.Add(row);
            }
            else if (Math.Abs(a[row] - b[row]) == ab || Math.Abs(c[row] - d[row]) == cd)
            {
                _worse.Add(row);
            }
        }
    }

    // Rows that can only get worse come first. The rest can at best lose all their excess.
    private bool Fits(in RingMove move, long limit)
    {
        _worse.Sort();
        _better.Sort();
        long maxGain = 0;
        foreach (int row in _better.Rows)
        {
            maxGain += rows.ExcessOf(row);
        }

        foreach (int row in _worse.Rows)
        {
            _repair.Repair(row, move);
            if (rows.Excess - maxGain > limit)
            {
                return false;
            }
        }

        foreach (int row in _better.Rows)
        {
            maxGain -= rows.ExcessOf(row);
            _repair.Repair(row, move);
            if (rows.Excess - maxGain > limit)
            {
                return false;
            }
        }

        return true;
    }
}
