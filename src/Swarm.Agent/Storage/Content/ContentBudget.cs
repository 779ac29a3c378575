using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Keeps the content store within its size limit. Writers reserve space first, which evicts the least recently used
/// blobs that can be fetched or recomputed.
/// </summary>
internal sealed class ContentBudget(
    FabricOptions options, BlobDirectory blobs, ContentProtection protection, TimeProvider time, ILogger logger)
{
    // A sweep frees an extra tenth of the budget, so that it serves many reservations. A fruitless sweep is not
    // repeated immediately.
    private const int SpareShare = 10;

    // The part of the disk left to tasks and other programs when no budget is set.
    private const int ReserveShare = 8;
    private const long MaxReserveBytes = 1L << 30;

    private const int Deleters = 4;

    private static readonly TimeSpan s_sweepBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_limitLifetime = TimeSpan.FromMilliseconds(100);

    private readonly SingleFlight<bool, long> _sweeps = new();
    private readonly Lock _gate = new();
    private long _reservedBytes;
    private long? _lastFailedSweep;
    private volatile Limit? _lastLimit;
    private Digest[] _backlog = [];

    /// <summary>
    /// Whether a budget is configured. Otherwise the disk size is the limit and eviction uses the file system's own
    /// access times (accurate to a day), which saves a system call per small file.
    /// </summary>
    internal bool IsLimited => options.ContentMaxBytes is not null;

    /// <summary>Reserves space until the result is disposed of.</summary>
    /// <exception cref="SwarmException">The budget is exhausted and nothing can be evicted.</exception>
    internal async ValueTask<IDisposable?> ReserveAsync(long sizeBytes, CancellationToken cancellationToken)
    {
        if (sizeBytes <= 0)
        {
            return null;
        }

        // Far from the limit, a burst of small files shares one query for the free space.
        if (sizeBytes <= SmallFile.MaxBytes && _lastLimit is { } last && time.GetElapsedTime(last.At) < s_limitLifetime
            && TryReserve(sizeBytes, last.Bytes - MaxReserveBytes))
        {
            return new Reservation(this, sizeBytes);
        }

        long maxBytes = MaxBytes;
        _lastLimit = new Limit(maxBytes, time.GetTimestamp());
        while (!TryReserve(sizeBytes, maxBytes))
        {
            if (sizeBytes > maxBytes || !MaySweep() || !await TryEvictAsync(sizeBytes, maxBytes, cancellationToken))
            {
                // Without a budget the reserve may be used; the write fails if the disk is really full.
                return IsLimited ? throw NoRoom(sizeBytes, maxBytes) : null;
            }

            maxBytes = MaxBytes;
        }

        return new Reservation(this, sizeBytes);
    }

    private long MaxBytes
    {
        get
        {
            if (options.ContentMaxBytes is { } configuredBytes)
            {
                return configuredBytes;
            }

            long wholeBytes = blobs.Usage.Bytes + DiskFailure.FreeBytes(options.Root);
            return wholeBytes - Math.Min(wholeBytes / ReserveShare, MaxReserveBytes);
        }
    }

    // Concurrent callers share one sweep; those that get no space from it sweep again.
    private async ValueTask<bool> TryEvictAsync(long sizeBytes, long maxBytes, CancellationToken cancellationToken)
    {
        long wantedBytes = CommittedBytes + sizeBytes - maxBytes + (maxBytes / SpareShare);
        long freedBytes = await _sweeps.GetAsync(true, () => SweepAsync(wantedBytes), cancellationToken);

        // Other callers may have freed or released space meanwhile. With shared blocks, an eviction may free no disk
        // space.
        bool isPromising = (IsLimited && freedBytes > 0) || sizeBytes <= MaxBytes - CommittedBytes;
        lock (_gate)
        {
            _lastFailedSweep = isPromising ? null : time.GetTimestamp();
        }

        return isPromising;
    }

    private bool MaySweep()
    {
        lock (_gate)
        {
            return _lastFailedSweep is not { } failedAt || time.GetElapsedTime(failedAt) >= s_sweepBackoff;
        }
    }

    private SwarmException NoRoom(long sizeBytes, long maxBytes) => new(
        ErrorCode.DiskFull,
        $"there is no room for {sizeBytes} bytes: the content store holds {blobs.Usage.Bytes} bytes, {maxBytes} are "
        + "allowed, and all of it is in use or needed by unfinished campaigns; raise "
        + "fabric.contentMaxBytes, or wait until some finish")
    {
        Outage = sizeBytes > maxBytes ? Outage.Permanent : null,
    };

    private long CommittedBytes => blobs.Usage.Bytes + Interlocked.Read(ref _reservedBytes);

    private bool TryReserve(long sizeBytes, long maxBytes)
    {
        lock (_gate)
        {
            bool fits = sizeBytes <= maxBytes - CommittedBytes;
            _reservedBytes += fits ? sizeBytes : 0;
            return fits;
        }
    }

    /// <summary>Whether the last deletion of intermediate outputs ran out of time.</summary>
    internal bool IsBehind => _backlog.Length > 0;

    /// <summary>Deletes intermediate outputs that have no remaining consumers.</summary>
    /// <param name="limit">After this time the rest is left to the next call, which checks it again.</param>
    /// <returns>The number and total size of the deleted files, and whether more will become deletable.</returns>
    internal async ValueTask<(int Files, long Bytes, bool IsMoreLeft)> RemoveSpentAsync(
        TimeSpan limit, CancellationToken cancellationToken)
    {
        if (await protection.GetSpentAsync(_backlog, Open, cancellationToken) is not { } known)
        {
            return (0, 0, true);
        }

        (int files, long bytes, long start) = (0, 0, time.GetTimestamp());
        ConcurrentQueue<Digest> left = [];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = Deleters, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(known.Spent, parallel, (digest, _) =>
        {
            if (time.GetElapsedTime(start) >= limit)
            {
                left.Enqueue(digest);
            }
            else if (RemoveSpent(digest) is > 0 and long removed)
            {
                Interlocked.Increment(ref files);
                Interlocked.Add(ref bytes, removed);
            }

            return default;
        });
        _backlog = [.. left];
        return (files, bytes, known.IsMoreLeft || IsBehind);
    }

    private long RemoveSpent(Digest digest)
    {
        // A blob with another link may be the published output of an archived campaign.
        if (blobs.IsShared(digest))
        {
            return 0;
        }

        // Freeing its blocks can take milliseconds. That happens when it is closed, outside the lock of all pins.
        using IDisposable? held = blobs.Hold(digest);
        return protection.Pins.RemoveUnlessPinned(digest, () => blobs.Remove(digest));
    }

    /// <summary>
    /// Deletes blobs, unless they are in use or have another link, in which case that would free nothing.
    /// </summary>
    /// <returns>The number and total size of the deleted files.</returns>
    /// <exception cref="SwarmException">It is not known yet which blobs are in use.</exception>
    internal async ValueTask<(long Files, long Bytes)> RemoveAsync(
        IEnumerable<Digest> digests, bool isDryRun, CancellationToken cancellationToken)
    {
        IReadOnlySet<Digest> retained = await protection.GetRetainedAsync(Open, cancellationToken)
            ?? throw new SwarmException(ErrorCode.NotReady, "the agent has not joined its swarm yet; try again soon");
        (long files, long bytes) = (0, 0);
        foreach (Digest digest in digests.Where(digest => !retained.Contains(digest) && !blobs.IsShared(digest)))
        {
            long removed = protection.Pins.RemoveUnlessPinned(digest, () => !isDryRun ? blobs.Remove(digest)
                : blobs.Find(digest)?.Path is { } path ? new FileInfo(path).Length : 0);
            files += removed > 0 ? 1 : 0;
            bytes += removed;
        }

        return (files, bytes);
    }

    private async Task<long> SweepAsync(long wantedBytes)
    {
        if (await protection.GetRetainedAsync(Open, CancellationToken.None) is not { } retained)
        {
            return 0;
        }

        long freedBytes = 0;
        int files = 0;
        foreach (StoredBlob file in blobs.LeastUsed(digest => !retained.Contains(digest) && FreesSpace(digest)))
        {
            if (freedBytes >= wantedBytes)
            {
                break;
            }

            long removed = protection.Pins.RemoveUnlessPinned(file.Digest, () => blobs.Remove(file));
            freedBytes += removed;
            files += removed > 0 ? 1 : 0;
        }

        if (files > 0)
        {
            Log.ContentRemoved(logger, files, freedBytes, blobs.Usage.Bytes);
        }

        return freedBytes;
    }

    // Deleting a file that has other hard links, such as a published one, frees no disk space.
    private bool FreesSpace(Digest digest) => IsLimited || !blobs.IsShared(digest);

    private FileStream? Open(Digest digest) => blobs.Find(digest)?.Path is { } path ? File.OpenRead(path) : null;

    /// <summary>Space reserved for a pending write.</summary>
    private sealed class Reservation(ContentBudget budget, long sizeBytes) : IDisposable
    {
        public void Dispose()
        {
            lock (budget._gate)
            {
                budget._reservedBytes -= sizeBytes;
            }
        }
    }

    private sealed record Limit(long Bytes, long At);
}
