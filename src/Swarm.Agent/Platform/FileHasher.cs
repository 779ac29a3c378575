using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>
/// Hashes files: small ones synchronously, large ones asynchronously and at most one per core at a time.
/// </summary>
internal static class FileHasher
{
    private const int ChunkSizeBytes = 1 << 20;
    private const int SmallSizeBytes = 128 * 1024;
    private const int MaxPasses = 3;

    private static readonly SemaphoreSlim s_slots = new(Environment.ProcessorCount);

    /// <summary>The digest and length of a file.</summary>
    internal static async ValueTask<(Digest Digest, long SizeBytes)> HashAsync(
        string path, CancellationToken cancellationToken)
    {
        using SafeFileHandle file = File.OpenHandle(path, options: FileOptions.SequentialScan);
        if (RandomAccess.GetLength(file) <= SmallSizeBytes)
        {
            return Hash(file);
        }

        await s_slots.WaitAsync(cancellationToken);
        byte[] chunk = ArrayPool<byte>.Shared.Rent(ChunkSizeBytes);
        byte[] next = ArrayPool<byte>.Shared.Rent(ChunkSizeBytes);
        try
        {
            using DigestBuilder hash = new();
            long length = 0;
            int count = await RandomAccess.ReadAsync(file, chunk, 0, cancellationToken);
            while (count > 0)
            {
                // Another thread reads the next chunk meanwhile.
                length += count;
                ValueTask<int> reading = RandomAccess.ReadAsync(file, next, length, cancellationToken);
                hash.Append(chunk.AsSpan(0, count));
                count = await reading;
                (chunk, next) = (next, chunk);
            }

            return (hash.Finish(), length);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
            ArrayPool<byte>.Shared.Return(next);
            s_slots.Release();
        }
    }

    /// <summary>The same, but a file that is written meanwhile is hashed again.</summary>
    /// <exception cref="SwarmException">It keeps changing.</exception>
    internal static async ValueTask<(Digest Digest, long SizeBytes)> HashSettledAsync(
        string path, CancellationToken cancellationToken)
    {
        for (int pass = 0; pass < MaxPasses; pass++)
        {
            long? writtenNanos = FileCalls.Stat(path, follow: true)?.WrittenNanos;
            (Digest Digest, long SizeBytes) hashed = await HashAsync(path, cancellationToken);
            if (FileCalls.Stat(path, follow: true) is { } after
                && after.WrittenNanos == writtenNanos && after.SizeBytes == hashed.SizeBytes)
            {
                return hashed;
            }
        }

        throw new SwarmException(
            ErrorCode.OutputRejected,
            $"'{Printable.Of(Path.GetFileName(path))}' keeps changing while it is stored; let the program wait for "
            + "the process that writes it");
    }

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
