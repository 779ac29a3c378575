namespace Swarm.Agent.Platform;

/// <summary>The hash of the first chunks of a file that is still being written. Not thread-safe.</summary>
/// <remarks>The writer may change those chunks again, so their tags are compared once the file is complete.</remarks>
internal sealed class PrefixHash(IChunkMac mac) : IDisposable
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

    /// <summary>Adds the next chunk.</summary>
    internal void Append(ReadOnlySpan<byte> chunk)
    {
        if (_tags.Count % ChunksPerState == 0)
        {
            _states.Add(_hash.Clone());
        }

        _tags.Add(mac.TagOf(_tags.Count, chunk));
        _hash.Append(chunk);
    }

    /// <summary>Whether a chunk is the one that was hashed at an offset.</summary>
    internal bool Matches(long offset, ReadOnlySpan<byte> chunk) => offset < SizeBytes
        && (int)(offset / ChunkSizeBytes) is var index && _tags[index] == mac.TagOf(index, chunk);

    /// <summary>The last state that covers only the bytes that matched, and how many it covers.</summary>
    internal (DigestBuilder Hash, long SizeBytes) Resume(long matchedBytes)
    {
        const long StepBytes = ChunksPerState * ChunkSizeBytes;
        int state = (int)(matchedBytes / StepBytes);
        return matchedBytes == SizeBytes ? (_hash.Clone(), SizeBytes) : (_states[state].Clone(), state * StepBytes);
    }

    public void Dispose()
    {
        mac.Dispose();
        _hash.Dispose();
        _states.ForEach(state => state.Dispose());
    }
}
