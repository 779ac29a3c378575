using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Receives blobs into partial files. An interrupted transfer resumes where it stopped, and a file is accepted only if
/// its digest matches.
/// </summary>
internal sealed class BlobReceiver
{
    /// <summary>The length of a blob whose size is unknown.</summary>
    internal const long UnknownSize = -1;

    private const int ChunkSizeBytes = 256 * 1024;
    private const int ChunksAtOnce = 8;
    private const int OffloadThresholdBytes = 64 * 1024;

    // A partial file this old has been fetched elsewhere or is no longer wanted: work waits for three days.
    private static readonly TimeSpan s_abandonedAfter = TimeSpan.FromDays(4);
    private static readonly TimeSpan s_sweepInterval = TimeSpan.FromHours(1);

    // A mover may have created directories that we cannot enter.
    private static readonly EnumerationOptions s_allBelow = new()
    {
        RecurseSubdirectories = true,
        IgnoreInaccessible = true,
        AttributesToSkip = FileAttributes.None,
    };

    private readonly string _folder;
    private readonly TimeSpan _stallTimeout;
    private readonly TimeProvider _time;
    private readonly DigestLocks _locks = new();
    private long _lastSweep;

    internal BlobReceiver(string folder, TimeSpan stallTimeout, TimeProvider time)
    {
        _folder = folder;
        _stallTimeout = stallTimeout;
        _time = time;
        _lastSweep = time.GetTimestamp();
        Directory.CreateDirectory(folder);
        RemoveAbandoned();
    }

    /// <summary>Acquires the lock of a digest, and periodically deletes abandoned partial files.</summary>
    internal async ValueTask<IDisposable> EnterAsync(Digest digest, CancellationToken cancellationToken)
    {
        IDisposable slot = await _locks.EnterAsync(digest, cancellationToken);
        try
        {
            long lastSweep = Interlocked.Read(ref _lastSweep);
            if (_time.GetElapsedTime(lastSweep) >= s_sweepInterval
                && Interlocked.CompareExchange(ref _lastSweep, _time.GetTimestamp(), lastSweep) == lastSweep)
            {
                RemoveAbandoned();
            }

            return slot;
        }
        catch
        {
            slot.Dispose();
            throw;
        }
    }

    /// <summary>Receives a blob completely.</summary>
    /// <returns>The path of the verified file.</returns>
    /// <exception cref="SwarmException">
    /// The digest does not match, the transfer was interrupted, or the disk is full.
    /// </exception>
    internal async ValueTask<string> ReceiveAsync(
        Digest digest,
        long sizeBytes,
        Func<long, CancellationToken, ValueTask<Stream>> openAt,
        CancellationToken cancellationToken)
    {
        string path = Path.Combine(_folder, digest.ToString());
        Digest received = await ReceiveIntoAsync(path, sizeBytes, openAt, cancellationToken);
        if (received != digest)
        {
            File.Delete(path);
            throw new SwarmException(
                ErrorCode.ChecksumMismatch,
                $"content named {digest} arrived with the digest {received} and was discarded");
        }

        return path;
    }

    private void RemoveAbandoned()
    {
        DateTime limit = _time.GetUtcNow().UtcDateTime - s_abandonedAfter;
        foreach (FileSystemInfo partial in new DirectoryInfo(_folder).EnumerateFileSystemInfos())
        {
            try
            {
                RemoveIfAbandoned(partial, limit);
            }
            catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
            {
                // Its transfer finished after the listing, or it cannot be deleted now; the next sweep retries.
            }
        }
    }

    private void RemoveIfAbandoned(FileSystemInfo partial, DateTime limit)
    {
        // A partial file is named after the digest that its transfer locks.
        _ = Digest.TryParse(partial.Name, out Digest name);
        using IDisposable? slot = _locks.TryEnter(name);
        if (slot is null || LastWrittenUtc(partial) >= limit)
        {
            return;
        }

        if (partial is DirectoryInfo)
        {
            FolderRemoval.Remove(partial.FullName);
        }
        else
        {
            partial.Delete();
        }
    }

    // A directory's own time does not reflect writes to the files in it.
    private static DateTime LastWrittenUtc(FileSystemInfo partial) => partial is DirectoryInfo folder
        ? folder.EnumerateFileSystemInfos("*", s_allBelow).Append(folder).Max(one => one.LastWriteTimeUtc)
        : partial.LastWriteTimeUtc;

    private async ValueTask<Digest> ReceiveIntoAsync(
        string path,
        long sizeBytes,
        Func<long, CancellationToken, ValueTask<Stream>> openAt,
        CancellationToken cancellationToken)
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(
                path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            return await new Download(this, file, sizeBytes).RunAsync(openAt, cancellationToken);
        }
        catch (IOException failure)
        {
            if (DiskFailure.IsFull(failure))
            {
                // Free the space rather than keep the partial download.
                File.Delete(path);
                throw new SwarmException(
                    ErrorCode.DiskFull,
                    $"a file of {sizeBytes} bytes does not fit: {DiskFailure.Of(failure, _folder).Message}",
                    failure);
            }

            throw DiskFailure.Of(failure, path);
        }
    }

    // Cancels an open that times out, and closes the stream if it opens anyway, because nothing else would.
    private async ValueTask<Stream> OpenAsync(ValueTask<Stream> coming, CancellationTokenSource opening)
    {
        Task<Stream> opened = coming.AsTask();
        try
        {
            return await WithStallTimeoutAsync(new ValueTask<Stream>(opened), opening.Token);
        }
        catch
        {
            await opening.CancelAsync();
            await ((Task)opened).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (opened.IsCompletedSuccessfully)
            {
                await (await opened).DisposeAsync();
            }

            throw;
        }
    }

    private async ValueTask<T> WithStallTimeoutAsync<T>(ValueTask<T> work, CancellationToken cancellationToken)
    {
        try
        {
            return work.IsCompleted
                ? await work
                : await work.AsTask().WaitAsync(_stallTimeout, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new SwarmException(
                ErrorCode.TransferFailed, $"a transfer received no data for {_stallTimeout.TotalSeconds} s");
        }
        catch (IOException broken)
        {
            throw new SwarmException(
                ErrorCode.TransferFailed, $"a transfer was interrupted: {Printable.Of(broken.Message)}", broken);
        }
    }

    /// <summary>One transfer into one file.</summary>
    private sealed class Download(BlobReceiver receiver, SafeFileHandle file, long sizeBytes)
    {
        private long _length;
        private SwarmException? _broken;

        internal async ValueTask<Digest> RunAsync(
            Func<long, CancellationToken, ValueTask<Stream>> openAt, CancellationToken cancellationToken)
        {
            byte[] chunk = ArrayPool<byte>.Shared.Rent(ChunkSizeBytes);
            try
            {
                using DigestBuilder hash = new();
                int count;
                while ((count = await RandomAccess.ReadAsync(file, chunk, _length, cancellationToken)) > 0)
                {
                    hash.Append(chunk.AsSpan(0, count));
                    _length += count;
                }

                if (_length != sizeBytes)
                {
                    using CancellationTokenSource opening =
                        CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                    await using Stream content = await receiver.OpenAsync(openAt(_length, opening.Token), opening);
                    await CopyAsync(content, chunk, hash, cancellationToken);
                }

                return hash.Finish();
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(chunk);
            }
        }

        private async ValueTask CopyAsync(
            Stream content, byte[] chunk, DigestBuilder hash, CancellationToken cancellationToken)
        {
            // Pipelining: receiving, writing and hashing each work on another chunk at the same time.
            byte[]?[] chunks = new byte[ChunksAtOnce][];
            Task[] uses = [.. Enumerable.Repeat(Task.CompletedTask, ChunksAtOnce)];
            (Task written, Task hashed) = (Task.CompletedTask, Task.CompletedTask);
            chunks[0] = chunk;
            try
            {
                for (int slot = 0; ; slot = (slot + 1) % ChunksAtOnce)
                {
                    await uses[slot];
                    byte[] coming = chunks[slot] ??= ArrayPool<byte>.Shared.Rent(ChunkSizeBytes);
                    int count = await FillAsync(content, coming, cancellationToken);
                    if (count == 0)
                    {
                        break;
                    }

                    if (slot == 0)
                    {
                        LogReserve.RequireRoom(receiver._folder, count);
                    }

                    long offset = _length;
                    written = AfterAsync(
                        written, count, () => SparseFile.Append(file, coming.AsSpan(0, count), offset));
                    hashed = AfterAsync(hashed, count, () => hash.Append(coming.AsSpan(0, count)));
                    uses[slot] = Task.WhenAll(written, hashed);
                    _length += count;
                    if (sizeBytes >= 0 && _length > sizeBytes)
                    {
                        return;
                    }
                }
            }
            finally
            {
                await Task.WhenAll(written, hashed);
                foreach (byte[] spare in chunks.Skip(1).OfType<byte[]>())
                {
                    ArrayPool<byte>.Shared.Return(spare);
                }
            }

            if (sizeBytes >= 0 && _length < sizeBytes)
            {
                throw new SwarmException(
                    ErrorCode.TransferFailed,
                    $"a transfer ended after {_length} of {sizeBytes} bytes; it will resume from there");
            }
        }

        private static async Task AfterAsync(Task before, int sizeBytes, Action work)
        {
            bool isFirst = before.IsCompleted;
            await before;
            if (isFirst && sizeBytes >= OffloadThresholdBytes)
            {
                await Task.Yield();
            }

            work();
        }

        // Fills the whole buffer, because dispatching each small network read costs more than hashing it. Data received
        // before a failure is returned first.
        private async ValueTask<int> FillAsync(Stream content, byte[] chunk, CancellationToken cancellationToken)
        {
            int filled = 0;
            int count = _broken is null ? 1 : throw _broken;
            while (count > 0 && filled < ChunkSizeBytes)
            {
                try
                {
                    count = await receiver.WithStallTimeoutAsync(
                        content.ReadAsync(chunk.AsMemory(filled, ChunkSizeBytes - filled), cancellationToken),
                        cancellationToken);
                    filled += count;
                }
                catch (SwarmException broken) when (filled > 0)
                {
                    _broken = broken;
                    break;
                }
            }

            return filled;
        }
    }
}
