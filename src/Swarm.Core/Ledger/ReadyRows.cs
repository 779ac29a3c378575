namespace Swarm.Core.Ledger;

/// <summary>
/// A sorted list of ready activities, stored in chunks of bounded length. An insertion or removal moves few elements,
/// and the list takes half the memory of a tree. Work mostly arrives in order and leaves from the front.
/// </summary>
internal sealed class ReadyRows
{
    private const int Longest = 256;

    private readonly List<List<ReadyActivity>> _rows = [];

    internal int Count { get; private set; }

    /// <summary>All activities, in scheduling order.</summary>
    internal IEnumerable<ReadyActivity> All => _rows.SelectMany(row => row);

    /// <summary>The first activity. The list must not be empty.</summary>
    internal ReadyActivity First => _rows[0][0];

    /// <summary>Whether the list contains an activity with this sort key.</summary>
    internal bool Contains(ReadyActivity ready) =>
        RowOf(ready) is var place && place < _rows.Count && _rows[place].BinarySearch(ready) >= 0;

    /// <summary>Adds an activity; false if it was present.</summary>
    internal bool Add(ReadyActivity ready)
    {
        int place = RowOf(ready);
        if (place == _rows.Count && (place == 0 || _rows[^1].Count == Longest))
        {
            _rows.Add([]);
        }

        place = Math.Min(place, _rows.Count - 1);
        List<ReadyActivity> row = _rows[place];
        int at = ~row.BinarySearch(ready);
        if (at < 0)
        {
            return false;
        }

        if (row.Count == Longest)
        {
            List<ReadyActivity> rest = row[(Longest / 2)..];
            row.RemoveRange(Longest / 2, rest.Count);
            _rows.Insert(place + 1, rest);
            (row, at) = at <= row.Count ? (row, at) : (rest, at - row.Count);
        }

        row.Insert(at, ready);
        Count++;
        return true;
    }

    /// <summary>Removes an activity; false if it was absent.</summary>
    internal bool Remove(ReadyActivity ready)
    {
        int place = RowOf(ready);
        int at = place < _rows.Count ? _rows[place].BinarySearch(ready) : -1;
        if (at < 0)
        {
            return false;
        }

        _rows[place].RemoveAt(at);
        Count--;
        if (_rows[place].Count == 0)
        {
            _rows.RemoveAt(place);
        }

        return true;
    }

    // The first chunk whose last element does not sort before the activity.
    private int RowOf(ReadyActivity ready)
    {
        (int low, int high) = (0, _rows.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _rows[middle][^1].CompareTo(ready) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
