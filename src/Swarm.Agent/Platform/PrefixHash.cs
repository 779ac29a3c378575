namespace Swarm.Agent.Platform;

/// <summary>The hash of the first chunks of a file that is still being written. Not thread-safe.</summary>
/// <remarks>The writer may change those chunks again, so their tags are compared once the file is complete.</remarks>
/// <param name="mac">Makes the tags.</param>
/// <param name="copy">An empty file that gets the same chunks; null for none.</param>
internal sealed class PrefixHash(IChunkMac mac, EarlyCopy? copy = null) : IDisposable
{
    /// <summary>The length of each chunk.</summary>
    internal const int ChunkSizeBytes = 1 << 20;

    /// <summary>The number of chunks between the states from which hashing can continue.</summary>
    internal const int ChunksPerState = 16;

    private readonly List<UInt128> _tags = [];
    private readonly List<DigestBuilder> _states = [];
    private readonly DigestBuilder _hash = new();

    /// <summary>How much has been hashed.</summary>
    internal long SizeBytes => (long)_tags.Count * ChunkSizeBytes;

    /// <summary>The bytes that were hashed; null if they are not kept.</summary>
    internal EarlyCopy? Copy { get; private set; } = copy;

    /// <summary>Adds the next chunk.</summary>
    internal void Append(ReadOnlySpan<byte> chunk)
    {
        if (_tags.Count % ChunksPerState == 0)
        {
            _states.Add(_hash.Clone());
        }

        _tags.Add(mac.TagOf(_tags.Count, chunk));
        _hash.Append(chunk);
        if (Copy?.TryAppend(chunk) == false)
        {
            DropCopy();
        }
    }

    internal void DropCopy()
    {
        Copy?.Dispose();
        Copy = null;
    }

    /// <summary>Whether a chunk is the one that was hashed at an offset. Threads may ask at once.</summary>
    internal bool Matches(long offset, ReadOnlySpan<byte> chunk) => offset < SizeBytes
        && (int)(offset / ChunkSizeBytes) is var index && _tags[index] == mac.TagOf(index, chunk);

    /// <summary>The last state that covers only the bytes that matched, and how many it covers.</summary>
    internal (DigestBuilder Hash, long SizeBytes) Resume(long matchedBytes)
    {
        const long StepBytes = ChunksPerState * ChunkSizeBytes;
        int state = (int)(matchedBytes / StepBytes);
        (DigestBuilder hash, long sizeBytes) =
            matchedBytes == SizeBytes ? (_hash, SizeBytes) : (_states[state], state * StepBytes);
        Copy?.ConfirmedBytes = sizeBytes;
        return (hash.Clone(), sizeBytes);
    }

    public void Dispose()
    {
        DropCopy();
        _hash.Dispose();
        _states.ForEach(state => state.Dispose());
    }
}
