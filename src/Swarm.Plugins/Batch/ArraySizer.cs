namespace Swarm.Plugins.Batch;

/// <summary>Finds the size of the arrays that a site accepts: halves it on a refusal, doubles it on success.</summary>
/// <param name="largest">The size to start with.</param>
internal sealed class ArraySizer(int largest)
{
    private int _ceiling = largest;
    private int _accepted = 1;

    /// <summary>The number of elements for the next submission.</summary>
    internal int Size { get; private set; } = largest;

    /// <summary>Records that an array was accepted.</summary>
    internal void OnAccepted(int size)
    {
        _accepted = size;
        Size = Math.Min(_ceiling, 2 * size);
    }

    /// <summary>Reduces <see cref="Size"/> after a refusal, if that is the way forward.</summary>
    /// <param name="size">The size that was refused.</param>
    /// <param name="limit">Why it was refused.</param>
    /// <param name="hasQueuedParts">
    /// Whether earlier parts are in the queue. They make room for an array of their size when they end, so the next
    /// one waits instead of shrinking to single elements.
    /// </param>
    internal bool TryShrink(int size, ArrayLimit limit, bool hasQueuedParts)
    {
        int floor = limit == ArrayLimit.QueuedJobs && hasQueuedParts ? _accepted : 1;
        if (limit == ArrayLimit.None || size <= floor)
        {
            return false;
        }

        Size = Math.Max(floor, (size + 1) / 2);
        _ceiling = limit == ArrayLimit.Size ? Size : _ceiling;
        return true;
    }
}
