namespace Swarm.Core.State.Ledger;

/// <summary>
/// A sorted list of ready activities, stored in chunks of bounded length. An insertion or removal moves few elements,
/// and the list takes half the memory of a tree. Work mostly arrives in order and leaves from the front.
/// </summary>
internal sealed class SortedReadyList
{
    private const int MaxChunkLength = 256;

    private readonly List<List<ReadyActivity>> _chunks = [];

    internal int Count { get; private set; }

    /// <summary>All activities, in scheduling order.</summary>
    internal IEnumerable<ReadyActivity> All => _chunks.SelectMany(chunk => chunk);

    /// <summary>The first activity. The list must not be empty.</summary>
    internal ReadyActivity First => _chunks[0][0];

    /// <summary>Whether the list contains an activity with this sort key.</summary>
    internal bool Contains(ReadyActivity ready) =>
        ChunkOf(ready) is var place && place < _chunks.Count && _chunks[place].BinarySearch(ready) >= 0;

    /// <summary>Adds an activity; false if it was present.</summary>
    internal bool Add(ReadyActivity ready)
    {
        int place = ChunkOf(ready);
        if (place == _chunks.Count && (place == 0 || _chunks[^1].Count == MaxChunkLength))
        {
            _chunks.Add([]);
        }

        place = Math.Min(place, _chunks.Count - 1);
        List<ReadyActivity> chunk = _chunks[place];
        int at = ~chunk.BinarySearch(ready);
        if (at < 0)
        {
            return false;
        }

        if (chunk.Count == MaxChunkLength)
        {
            List<ReadyActivity> rest = chunk[(MaxChunkLength / 2)..];
            chunk.RemoveRange(MaxChunkLength / 2, rest.Count);
            _chunks.Insert(place + 1, rest);
            (chunk, at) = at <= chunk.Count ? (chunk, at) : (rest, at - chunk.Count);
        }

        chunk.Insert(at, ready);
        Count++;
        return true;
    }

    /// <summary>Removes an activity; false if it was absent.</summary>
    internal bool Remove(ReadyActivity ready)
    {
        int place = ChunkOf(ready);
        int at = place < _chunks.Count ? _chunks[place].BinarySearch(ready) : -1;
        if (at < 0)
        {
            return false;
        }

        _chunks[place].RemoveAt(at);
        Count--;
        if (_chunks[place].Count == 0)
        {
            _chunks.RemoveAt(place);
        }

        return true;
    }

    // The first chunk whose last element does not sort before the activity.
    private int ChunkOf(ReadyActivity ready)
    {
        (int low, int high) = (0, _chunks.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _chunks[middle][^1].CompareTo(ready) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
