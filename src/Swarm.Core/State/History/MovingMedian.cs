namespace Swarm.Core.State.History;

/// <summary>The median of the most recent values, which is robust to a few outliers.</summary>
/// <param name="capacity">The window size.</param>
internal sealed partial class MovingMedian(int capacity)
{
    // The first half is a ring buffer in arrival order. The second half holds the same values, sorted.
    private readonly long[] _values = new long[2 * capacity];
    private int _next;

    internal int Count { get; private set; }

    /// <summary>The median; 0 if there are no values.</summary>
    internal long Median => Count == 0 ? 0 : _values[capacity + ((Count - 1) / 2)];

    /// <summary>Adds a value, evicting the oldest if the window is full.</summary>
    internal void Add(long value)
    {
        Span<long> sorted = _values.AsSpan(capacity);
        if (Count == capacity)
        {
            int oldest = sorted.BinarySearch(_values[_next]);
            sorted[(oldest + 1)..].CopyTo(sorted[oldest..]);
            Count--;
        }

        _values[_next] = value;
        _next = (_next + 1) % capacity;
        int place = sorted[..Count].BinarySearch(value);
        place = place < 0 ? ~place : place;
        sorted[place..Count].CopyTo(sorted[(place + 1)..]);
        sorted[place] = value;
        Count++;
    }
}
