using System.Text;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// The files that readers share by hard links. None is a result or a user's file, so a reader that unlocks one harms
/// only its fellow readers. A copy goes a minute after its last reader, or with the agent's scratch folder.
/// </summary>
internal sealed class SharedCopies(
    AgentFolders folders, BlobDirectory blobs, ContentBudget budget, FileSharing sharing, TimeProvider time)
{
    // With less free space than this many times a new copy, the unused ones go at once.
    private const int SpareFactor = 4;

    private static readonly TimeSpan s_idleLimit = TimeSpan.FromMinutes(1);

    private readonly DigestLocks _making = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<Digest, Copy> _current = [];
    private readonly Dictionary<ulong, int> _lent = [];
    private ITimer? _sweep;

    /// <summary>The shared copy of a blob, until <see cref="Release"/>.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal ValueTask<Copy> OfBlobAsync(string blob, Digest digest, ushort mode, CancellationToken token) =>
        OfBlobAsync(blob, digest, mode, null, token);

    /// <summary>Whether the disk has ample room for a copy.</summary>
    internal bool HasRoomFor(long sizeBytes) => DiskFailure.FreeBytes(folders.Root) / SpareFactor >= sizeBytes;

    /// <summary>Begins the copy of a file that is still being written; null if a reflink will be cheaper.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    internal EarlyCopy? TryBeginEarly()
    {
        // The program's own file is no sample: it may be locked, or replaced by a link.
        string sample = NewPath();
        try
        {
            File.WriteAllBytes(sample, [0]);
            return sharing.UsesReflinks(sample, folders.Scratch) ? null : new EarlyCopy(NewPath());
        }
        finally
        {
            FileCalls.TryDelete(sample);
        }
    }

    /// <summary>Makes that the shared copy of the file's blob, unless the blob has one.</summary>
    internal async ValueTask FinishEarlyAsync(
        EarlyCopy early, string blob, Digest digest, ushort mode, CancellationToken token)
    {
        try
        {
            Release(await OfBlobAsync(blob, digest, mode, early, token));
        }
        catch (Exception failure) when (failure is IOException or SwarmException)
        {
            // The first reader tries again, and reports the cause.
        }
    }

    /// <summary>The shared copy of a user's file as it is now, with its time, until <see cref="Release"/>.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal ValueTask<Copy> OfFileAsync(string path, ushort mode, CancellationToken token) =>
        AcquireAsync(KeyOf($"{path} {StatusOf(path)} {mode}"), path, null, mode, null, token);

    /// <summary>Lends a blob itself as its shared copy; null if it has another link, which may be a result.</summary>
    internal Copy? TryLend(string blob, Digest digest)
    {
        // A publisher links first and asks IsLent afterwards, so one of the two sees the other.
        lock (_gate)
        {
            FileStat facts = StatusOf(blob);
            Digest key = KeyOf($"{blob} {facts.Inode}");
            return TryUse(key) ?? (facts.Links == 1 && _lent.TryAdd(facts.Inode, 1)
                ? _current[key] = new Copy(key, blob, digest, facts.Inode) { IsLent = true, Mode = facts.Mode } : null);
        }
    }

    /// <summary>Counts a blob as lent until <see cref="Release"/>, because an earlier process has lent it.</summary>
    internal Copy KeepLent(string blob, Digest digest, ulong inode)
    {
        lock (_gate)
        {
            _lent[inode] = _lent.GetValueOrDefault(inode) + 1;
            return new Copy(default, blob, digest, inode) { IsLent = true };
        }
    }

    /// <summary>Whether readers may have links to a blob.</summary>
    internal bool IsLent(ulong inode)
    {
        lock (_gate)
        {
            return _lent.ContainsKey(inode);
        }
    }

    /// <summary>Keeps a changed copy, which the caller has not released yet, from later readers.</summary>
    internal void Withdraw(Copy copy)
    {
        lock (_gate)
        {
            if (_current.GetValueOrDefault(copy.Key) == copy)
            {
                _current.Remove(copy.Key);
            }
        }
    }

    internal void Release(Copy copy)
    {
        lock (_gate)
        {
            copy.ReleasedAt = time.GetTimestamp();
            ScheduleSweep();
            if (--copy.Readers > 0 || _current.GetValueOrDefault(copy.Key) == copy)
            {
                return;
            }
        }

        Delete(copy);
    }

    /// <summary>Deletes the copies that have had no reader for some time.</summary>
    internal void RemoveUnused(TimeSpan idle) =>
        Array.ForEach(WithdrawUnused(one => time.GetElapsedTime(one.ReleasedAt) >= idle), Delete);

    /// <summary>Deletes the copies of some contents at once, unless they have a reader.</summary>
    /// <returns>The number and total size of the files whose space that frees.</returns>
    internal (long Files, long Bytes) Collect(Predicate<Digest> isGarbage, bool isDryRun)
    {
        Copy[] unused = isDryRun ? FindUnused(IsGarbage) : WithdrawUnused(IsGarbage);
        FileStat[] freed =
        [
            .. unused.Where(one => !one.IsLent).Select(one => FileCalls.Stat(one.Path, follow: false))
                .OfType<FileStat>().Where(facts => facts.Links == 1),
        ];
        Array.ForEach(isDryRun ? [] : unused, Delete);
        return (freed.Length, freed.Sum(facts => facts.SizeBytes));

        bool IsGarbage(Copy copy) => isGarbage(copy.Digest);
    }

    private static Digest KeyOf(string text) => Digest.Of(Encoding.UTF8.GetBytes(text));

    private static FileStat StatusOf(string path) =>
        FileCalls.Stat(path, follow: false) ?? throw new FileNotFoundException(null, path);

    private Copy[] FindUnused(Predicate<Copy> condition)
    {
        lock (_gate)
        {
            return [.. _current.Values.Where(one => one.Readers == 0 && condition(one))];
        }
    }

    private Copy[] WithdrawUnused(Predicate<Copy> condition)
    {
        lock (_gate)
        {
            Copy[] unused = FindUnused(condition);
            Array.ForEach(unused, Withdraw);
            _sweep?.Dispose();
            _sweep = null;
            if (_current.Values.Any(one => one.Readers == 0))
            {
                ScheduleSweep();
            }

            return unused;
        }
    }

    private void ScheduleSweep() =>
        _sweep ??= time.CreateTimer(_ => RemoveUnused(s_idleLimit), null, s_idleLimit / 2, Timeout.InfiniteTimeSpan);

    private string NewPath()
    {
        DurableFile.CreateFolder(folders.Scratch);
        return Path.Combine(folders.Scratch, $"input-{Guid.NewGuid():N}");
    }

    private ValueTask<Copy> OfBlobAsync(
        string blob, Digest digest, ushort mode, EarlyCopy? early, CancellationToken token) =>
        AcquireAsync(KeyOf($"{digest} {mode}"), blob, digest, mode, early, token);

    private async ValueTask<Copy> AcquireAsync(
        Digest key, string source, Digest? digest, ushort mode, EarlyCopy? early, CancellationToken cancellationToken)
    {
        using IDisposable turn = await _making.EnterAsync(key, cancellationToken);
        if (TryUse(key) is { } known)
        {
            return known;
        }

        Copy made = await MakeAsync(key, source, digest, mode, early, cancellationToken);
        lock (_gate)
        {
            return _current[key] = made;
        }
    }

    private Copy? TryUse(Digest key)
    {
        Copy? copy;
        lock (_gate)
        {
            if (!_current.TryGetValue(key, out copy))
            {
                return null;
            }

            copy.WasConcurrent = ++copy.Readers > 1;
        }

        if (FileCalls.Stat(copy.Path, follow: false) is { } facts && blobs.IsIntact(facts, copy.Digest)
            && facts.Grants(copy.Mode))
        {
            return copy;
        }

        Withdraw(copy);
        Release(copy);
        return null;
    }

    private async Task<Copy> MakeAsync(
        Digest key, string source, Digest? known, ushort mode, EarlyCopy? early, CancellationToken cancellationToken)
    {
        FileStat original = StatusOf(source);
        if (!HasRoomFor(original.SizeBytes))
        {
            RemoveUnused(TimeSpan.Zero);
        }

        // It evicts content from a full disk, but does not count towards the store's own limit.
        using IDisposable? room =
            await budget.ReserveAsync(budget.IsLimited ? 0 : original.SizeBytes, cancellationToken);
        string path = NewPath();
        try
        {
            await (early?.FinishAsync(source, path, cancellationToken)
                ?? sharing.CopyAsync(source, path, cancellationToken).AsTask());
            FileCalls.SetMode(path, mode);
            FileCalls.TrySetWriteTime(path, original.WrittenNanos);
            Digest digest = known ?? (await FileHasher.HashAsync(path, cancellationToken)).Digest;
            FileStat facts = StatusOf(path);
            blobs.Verified.Add(facts, digest);
            return new Copy(key, path, digest, facts.Inode) { Mode = facts.Mode };
        }
        catch
        {
            FileCalls.TryDelete(path);
            throw;
        }
    }

    private void Delete(Copy copy)
    {
        if (!copy.IsLent)
        {
            FileCalls.TryDelete(copy.Path);
            return;
        }

        lock (_gate)
        {
            if (--_lent[copy.Inode] == 0)
            {
                _lent.Remove(copy.Inode);
            }
        }
    }

    /// <summary>A file to link to.</summary>
    internal sealed class Copy(Digest key, string path, Digest digest, ulong inode)
    {
        internal Digest Key => key;

        internal string Path => path;

        internal Digest Digest => digest;

        internal ulong Inode => inode;

        /// <summary>Whether it is the stored blob itself.</summary>
        internal bool IsLent { get; init; }

        /// <summary>Its mode before any reader could change it.</summary>
        internal ushort Mode { get; init; }

        internal int Readers { get; set; } = 1;

        /// <summary>Whether it has had two readers at once since it was last unused.</summary>
        internal bool WasConcurrent { get; set; }

        internal long ReleasedAt { get; set; }
    }
}
