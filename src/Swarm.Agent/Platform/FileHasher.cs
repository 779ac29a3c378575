using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>
/// Hashes files: small ones synchronously, large ones asynchronously and at most one per core at a time.
/// </summary>
internal static class FileHasher
{
    private const int ChunkSizeBytes = PrefixHash.ChunkSizeBytes;
    private const int SmallSizeBytes = 128 * 1024;
    private const int MaxPasses = 3;
    private const int MaxComparedParts = 4;

    private static readonly SemaphoreSlim s_slots = new(Environment.ProcessorCount);

    /// <summary>The digest and length of a file.</summary>
    internal static ValueTask<(Digest Digest, long SizeBytes)> HashAsync(
        string path, CancellationToken cancellationToken) => HashAsync(path, null, cancellationToken);

    /// <summary>
    /// The same, but a file that is written meanwhile is hashed again. A prefix is used as far as it still matches.
    /// </summary>
    /// <exception cref="SwarmException">It keeps changing.</exception>
    internal static async ValueTask<(Digest Digest, long SizeBytes)> HashSettledAsync(
        string path, PrefixHash? prefix, CancellationToken cancellationToken)
    {
        for (int pass = 0; pass < MaxPasses; pass++)
        {
            long? writtenNanos = FileCalls.Stat(path, follow: true)?.WrittenNanos;
            (Digest Digest, long SizeBytes) hashed = await HashAsync(path, prefix, cancellationToken);
            if (FileCalls.Stat(path, follow: true) is { } after
                && after.WrittenNanos == writtenNanos && after.SizeBytes == hashed.SizeBytes)
            {
                return hashed;
            }
        }

        throw Unsettled(path);
    }

    /// <summary>The error for a file that changes while it is stored.</summary>
    internal static SwarmException Unsettled(string path) => new(
        ErrorCode.OutputRejected,
        $"'{Printable.Of(Path.GetFileName(path))}' keeps changing while it is stored; let the program wait for the "
        + "process that writes it");

    /// <summary>The digest of a file whose probable size is known, computed synchronously.</summary>
    internal static Digest Hash(string path, long sizeBytes)
    {
        using SmallFile? small = SmallFile.TryRead(path, sizeBytes);
        if (small is not null)
        {
            return Digest.Of(small.Content);
        }

        using SafeFileHandle file = File.OpenHandle(path);
        return Hash(file).Digest;
    }

    private static async ValueTask<(Digest Digest, long SizeBytes)> HashAsync(
        string path, PrefixHash? prefix, CancellationToken cancellationToken)
    {
        using SafeFileHandle file = File.OpenHandle(path, options: FileOptions.SequentialScan);
        if (RandomAccess.GetLength(file) <= SmallSizeBytes)
        {
            return Hash(file);
        }

        (DigestBuilder hash, long start) = prefix is null
            ? (new DigestBuilder(), 0) : prefix.Resume(await CountMatchingAsync(file, prefix, cancellationToken));
        using (hash)
        {
            long length = await ReadAsync(file, start, Append, cancellationToken);
            return (hash.Finish(), length);
        }

        bool Append(long _, ReadOnlySpan<byte> chunk)
        {
            hash.Append(chunk);
            return true;
        }
    }

    // Unlike hashing, the comparison can be divided among the cores.
    private static async Task<long> CountMatchingAsync(SafeFileHandle file, PrefixHash prefix, CancellationToken token)
    {
        int parts = Math.Min(Environment.ProcessorCount, MaxComparedParts);
        long StartOf(int part) => prefix.SizeBytes / ChunkSizeBytes * part / parts * ChunkSizeBytes;
        long[] reached = await Task.WhenAll(Enumerable.Range(0, parts).Select(part => ReadAsync(
            file, StartOf(part), (at, chunk) => at < StartOf(part + 1) && prefix.Matches(at, chunk), token)));
        return reached.Where((end, part) => end < StartOf(part + 1)).FirstOrDefault(prefix.SizeBytes);
    }

    // Returns the offset of the first chunk that is not accepted, or the length of the file.
    private static async Task<long> ReadAsync(
        SafeFileHandle file, long offset, Func<long, ReadOnlySpan<byte>, bool> accept, CancellationToken token)
    {
        await s_slots.WaitAsync(token);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(2 * ChunkSizeBytes);
        try
        {
            Memory<byte> chunk = buffer.AsMemory(0, ChunkSizeBytes);
            Memory<byte> next = buffer.AsMemory(ChunkSizeBytes, ChunkSizeBytes);
            int count = await RandomAccess.ReadAsync(file, chunk, offset, token);
            while (count > 0)
            {
                // Another thread reads the next chunk meanwhile.
                ValueTask<int> reading = RandomAccess.ReadAsync(file, next, offset + count, token);
                bool isAccepted = accept(offset, chunk.Span[..count]);
                int following = await reading;
                (offset, count) = isAccepted ? (offset + count, following) : (offset, 0);
                (chunk, next) = (next, chunk);
            }

            return offset;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
            s_slots.Release();
        }
    }

    private static (Digest Digest, long SizeBytes) Hash(SafeFileHandle file)
    {
        byte[] chunk = ArrayPool<byte>.Shared.Rent(SmallSizeBytes);
        try
        {
            using DigestBuilder hash = new();
            long length = 0;
            int count;
            while ((count = RandomAccess.Read(file, chunk.AsSpan(0, SmallSizeBytes), length)) > 0)
            {
                hash.Append(chunk.AsSpan(0, count));
                length += count;
            }

            return (hash.Finish(), length);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }
}
