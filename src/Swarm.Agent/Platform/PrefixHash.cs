using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Swarm.Agent.Platform;

/// <summary>The hash of the first chunks of a file that is still being written. Not thread-safe.</summary>
/// <remarks>
/// The writer may change those chunks again, so each is checked once the file is complete. The check is a GMAC, which
/// is several times as fast as SHA-256. Its key is secret, so no program can make other content pass it.
/// </remarks>
internal sealed class PrefixHash : IDisposable
{
    /// <summary>The length of each chunk.</summary>
    internal const int ChunkSizeBytes = 1 << 20;

    /// <summary>The number of chunks between the states from which hashing can continue.</summary>
    internal const int ChunksPerState = 16;

    private const int TagSizeBytes = 16;
    private const int NonceSizeBytes = 12;

    private readonly AesGcm _mac = new(RandomNumberGenerator.GetBytes(16), TagSizeBytes);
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

        _tags.Add(TagOf(_tags.Count, chunk));
        _hash.Append(chunk);
    }

    /// <summary>Whether a chunk is the one that was hashed at an offset.</summary>
    internal bool Matches(long offset, ReadOnlySpan<byte> chunk) => offset < SizeBytes
        && (int)(offset / ChunkSizeBytes) is var index && _tags[index] == TagOf(index, chunk);

    /// <summary>The last state that covers only the bytes that matched, and how many it covers.</summary>
    internal (DigestBuilder Hash, long SizeBytes) Resume(long matchedBytes)
    {
        const long StepBytes = ChunksPerState * ChunkSizeBytes;
        int state = (int)(matchedBytes / StepBytes);
        return matchedBytes == SizeBytes ? (_hash.Clone(), SizeBytes) : (_states[state].Clone(), state * StepBytes);
    }

    public void Dispose()
    {
        _mac.Dispose();
        _hash.Dispose();
        _states.ForEach(state => state.Dispose());
    }

    private UInt128 TagOf(int index, ReadOnlySpan<byte> chunk)
    {
        Span<byte> nonce = stackalloc byte[NonceSizeBytes];
        Span<byte> tag = stackalloc byte[TagSizeBytes];
        nonce.Clear();
        BinaryPrimitives.WriteInt32LittleEndian(nonce, index);
        _mac.Encrypt(nonce, [], [], tag, chunk);
        return BinaryPrimitives.ReadUInt128LittleEndian(tag);
    }
}
