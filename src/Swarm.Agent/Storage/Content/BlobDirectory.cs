using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// The content store's directory: looks up files by digest, adds them atomically and tracks their total size.
/// </summary>
internal sealed class BlobDirectory
{
    // Bounds the memory of an LRU scan to a few MiB, regardless of the store's size.
    private const int MaxLeastUsed = 65_536;
    private const int RunnableFilterSize = 16_384;
    private const string Plain = "";
    private const string Runnable = ".x";

    // An empty file beside a blob that must stay on disk, so that no file which is only in memory takes its place.
    private const string SyncMark = ".synced";

    // The coarsest modification times that a file system has.
    private const long TimeResolutionNanos = 2_000_000_000;

    private static readonly string[] s_suffixes = [Plain, Runnable];

    private readonly AgentFolders _folders;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    // A filter by digest that is set before an executable file is added. It spares most new blobs a lookup.
    private readonly bool[] _mayBeRunnable = new bool[RunnableFilterSize];
    private long _files;
    private long _bytes;

    internal BlobDirectory(AgentFolders folders, TimeProvider time, ILogger logger)
    {
        _folders = folders;
        _time = time;
        _logger = logger;
        Directory.CreateDirectory(folders.Content);
        Directory.CreateDirectory(folders.Quarantine);
        Verified = VerifiedFiles.Of(folders, time);
        foreach (FileInfo file in new DirectoryInfo(folders.Content).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            if (TryRead(file, out StoredBlob blob))
            {
                Count(blob.SizeBytes);
                NoteKind(blob.Digest, blob.IsRunnable);
            }
            else if (file.Extension != SyncMark)
            {
                // A temporary file left by a process that was killed.
                file.Delete();
            }
        }
    }

    /// <summary>The number and total size of the stored files.</summary>
    internal ContentUsage Usage => new(Interlocked.Read(ref _files), Interlocked.Read(ref _bytes));

    /// <summary>The files that are known to be intact.</summary>
    internal VerifiedFiles Verified { get; }

    /// <summary>The file of a blob, after an integrity check; null if it is not stored.</summary>
    /// <param name="digest">The blob.</param>
    /// <param name="runnable">Whether to prefer the executable copy if there are two.</param>
    internal (string Path, FileStat Facts)? Find(Digest digest, bool runnable = false)
    {
        foreach (string suffix in runnable ? [Runnable, Plain] : s_suffixes)
        {
            string path = PathOf(digest, suffix);
            if (FileCalls.Stat(path, follow: false) is { } facts && FileCalls.TryMakeReadable(path, facts)
                && (IsIntact(facts, digest) || VerifyOrQuarantine(path, digest)))
            {
                return (path, facts);
            }
        }

        return null;
    }

    /// <summary>Whether a blob has a file, intact or not.</summary>
    internal bool HasFile(Digest digest) => FileCalls.Stat(PathOf(digest, Plain), follow: false) is not null
        || (_mayBeRunnable[digest.Prefix % RunnableFilterSize]
            && FileCalls.Stat(PathOf(digest, Runnable), follow: false) is not null);

    /// <summary>Whether a file needs no hashing. Who made it writable may also have restored its time.</summary>
    internal bool IsIntact(FileStat facts, Digest digest) => !facts.IsWritable && Verified.IsIntact(facts, digest);

    /// <summary>The paths that a blob's files can have.</summary>
    internal IEnumerable<string> PlacesOf(Digest digest) => s_suffixes.Select(suffix => PathOf(digest, suffix));

    /// <summary>Whether a blob was stored to survive a power cut.</summary>
    internal bool IsSynced(Digest digest) => File.Exists(PathOf(digest, SyncMark));

    /// <summary>Marks a blob that is about to be synced. One without content has nothing to lose.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal void MarkSynced(Digest digest)
    {
        try
        {
            if (Find(digest) is { Facts.SizeBytes: > 0 })
            {
                File.OpenHandle(PathOf(digest, SyncMark), FileMode.OpenOrCreate, FileAccess.Write, FileShare.Write)
                    .Dispose();
            }
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, PathOf(digest, SyncMark));
        }
    }

    /// <summary>Rehashes a blob regardless of its seal, and quarantines it if it is corrupt.</summary>
    internal void Verify(Digest digest)
    {
        foreach (string path in PlacesOf(digest).Where(File.Exists))
        {
            VerifyOrQuarantine(path, digest);
        }
    }

    /// <summary>The quarantined blobs with their detection times, newest last.</summary>
    internal IReadOnlyList<(Digest Digest, DateTimeOffset Found)> Quarantined()
    {
        List<(Digest, DateTimeOffset Found)> damaged = [];
        foreach (FileInfo file in new DirectoryInfo(_folders.Quarantine).EnumerateFiles())
        {
            if (ContentSeal.TryReadQuarantine(file.Name, out Digest digest, out DateTimeOffset found))
            {
                damaged.Add((digest, found));
            }
        }

        return [.. damaged.OrderBy(one => one.Found)];
    }

    /// <summary>Whether a blob has a hard link outside the store.</summary>
    internal bool IsShared(Digest digest) =>
        s_suffixes.Any(suffix => FileCalls.Stat(PathOf(digest, suffix), follow: false) is { Links: > 1 });

    /// <summary>Updates the access time used for LRU eviction.</summary>
    internal void Touch(string path) => FileCalls.SetAccessTime(path, _time.GetUtcNow());

    /// <summary>The evictable files, least recently used first.</summary>
    internal IEnumerable<StoredBlob> LeastUsed(Predicate<Digest> isEvictable)
    {
        // The queue drops the most recently used first, so the least recently used remain.
        PriorityQueue<StoredBlob, long> least = new();
        foreach (StoredBlob blob in All.Where(blob => isEvictable(blob.Digest)))
        {
            least.Enqueue(blob, -blob.UsedTicks);
            if (least.Count > MaxLeastUsed)
            {
                least.Dequeue();
            }
        }

        return least.UnorderedItems.Select(item => item.Element).OrderBy(file => file.UsedTicks);
    }

    /// <summary>All stored files.</summary>
    internal IEnumerable<StoredBlob> All =>
        new DirectoryInfo(_folders.Content).EnumerateFiles("*", SearchOption.AllDirectories)
            .Select(file => TryRead(file, out StoredBlob blob) ? blob : (StoredBlob?)null).OfType<StoredBlob>();

    /// <summary>Deletes all copies of a blob.</summary>
    /// <returns>Their total size.</returns>
    internal long Remove(Digest digest) => s_suffixes.Sum(suffix =>
        new FileInfo(PathOf(digest, suffix)) is { Exists: true } file
            ? Remove(new StoredBlob(digest, suffix == Runnable, file.Length, 0)) : 0);

    /// <summary>Keeps a blob's blocks allocated; null if it is absent or executable.</summary>
    internal IDisposable? Hold(Digest digest) =>
        Libc.Open(PathOf(digest, Plain), Libc.ReadOnly | Libc.NonBlocking | Libc.CloseOnExec) is >= 0 and int descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true) : null;

    /// <summary>Deletes one file.</summary>
    /// <returns>Its size; 0 if it was already gone.</returns>
    internal long Remove(StoredBlob file)
    {
        string path = PathOf(file.Digest, file.IsRunnable ? Runnable : Plain);
        if (!File.Exists(path))
        {
            return 0;
        }

        File.Delete(path);
        File.Delete(PathOf(file.Digest, SyncMark));
        Interlocked.Decrement(ref _files);
        Interlocked.Add(ref _bytes, -file.SizeBytes);
        return file.SizeBytes;
    }

    /// <summary>Adds a verified small file by a hard link, which is atomic.</summary>
    /// <returns>The blob's path; null if it exists already, or the link cannot be made.</returns>
    internal string? TryAddLink(Digest digest, string source, FileStat facts)
    {
        string path = PathOf(digest, facts.IsExecutable ? Runnable : Plain);
        NoteKind(digest, facts.IsExecutable);
        Verified.Add(facts, digest);
        if (!FileCalls.TryLink(source, path))
        {
            FileCalls.TryMakeFolder(Path.GetDirectoryName(path)!);
            if (!FileCalls.TryLink(source, path))
            {
                return null;
            }
        }

        Count(facts.SizeBytes);
        return path;
    }

    /// <summary>Lets a verified file take the place of a stored one, with the stricter of their modes.</summary>
    /// <remarks>A synced blob stays.</remarks>
    /// <param name="digest">The content of both.</param>
    /// <param name="source">The file, which has no other hard link.</param>
    /// <param name="facts">Its status when it was hashed.</param>
    internal void Replace(Digest digest, string source, FileStat facts)
    {
        string path = PathOf(digest, facts.IsExecutable ? Runnable : Plain);
        if (FileCalls.Stat(path, follow: false) is not { } old || old.SizeBytes != facts.SizeBytes || IsSynced(digest))
        {
            return;
        }

        if (VerifiedFiles.Covers(facts))
        {
            Verified.Add(facts, digest);
        }
        else
        {
            Verified.Seal(source, digest);
        }

        int mode = old.SizeBytes > 0 ? old.Mode & facts.Mode : old.Mode;
        FileCalls.SetMode(source, ContentModes.Of(facts.IsExecutable, mode));
        string temporary = $"{path}.{Guid.NewGuid():N}";
        if (FileCalls.TryLink(source, temporary))
        {
            File.Move(temporary, path, overwrite: true);
        }
    }

    /// <summary>Adds a blob by creating it under a temporary name and renaming it.</summary>
    internal async ValueTask<string> AddAsync(Digest digest, string suffix, Func<string, ValueTask> make)
    {
        string path = PathOf(digest, suffix);
        NoteKind(digest, suffix == Runnable);
        if (File.Exists(path))
        {
            return path;
        }

        string temporary = $"{path}.{Guid.NewGuid():N}";
        try
        {
            FileCalls.TryMakeFolder(Path.GetDirectoryName(path)!);
            await make(temporary);
            long sizeBytes = new FileInfo(temporary).Length;
            if (FileCalls.TryRename(temporary, path))
            {
                Count(sizeBytes);
            }
            else if (!File.Exists(path))
            {
                File.Move(temporary, path);
                Count(sizeBytes);
            }
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
        finally
        {
            File.Delete(temporary);
        }

        return path;
    }

    private static bool TryRead(FileInfo file, out StoredBlob blob)
    {
        bool isContent = Digest.TryParse(Path.GetFileNameWithoutExtension(file.Name), out Digest digest)
            && s_suffixes.Contains(file.Extension, StringComparer.Ordinal);
        blob = isContent && file.Exists
            ? new StoredBlob(digest, file.Extension == Runnable, file.Length, file.LastAccessTimeUtc.Ticks)
            : default;
        return isContent;
    }

    private string PathOf(Digest digest, string suffix)
    {
        string name = digest.ToString();
        return $"{_folders.Content}/{name.AsSpan(0, 2)}/{name}{suffix}";
    }

    private bool TryVerify(string path, Digest digest)
    {
        long now = WriteWindow.Now(_time);
        FileStat facts = FileCalls.Stat(path, follow: false) ?? throw new FileNotFoundException(null, path);
        FileCalls.TryMakeReadable(path, facts);
        facts = facts with { Mode = (ushort)(facts.Mode | FileStat.OwnerReads) };
        if (FileHasher.Hash(path, facts.SizeBytes) != digest)
        {
            return false;
        }

        if (!VerifiedFiles.Covers(facts))
        {
            Verified.Seal(path, digest);
            FileCalls.TryMakeReadOnly(path, facts);
        }
        else if (facts.WrittenNanos < now - TimeResolutionNanos)
        {
            // A younger file could be written again without getting another time.
            Verified.Add(facts, digest);
        }

        return true;
    }

    private bool VerifyOrQuarantine(string path, Digest digest)
    {
        try
        {
            if (TryVerify(path, digest))
            {
                return true;
            }

            long sizeBytes = new FileInfo(path).Length;
            string name = ContentSeal.QuarantineName(digest, _time.GetUtcNow());
            File.Move(path, Path.Combine(_folders.Quarantine, name), overwrite: true);
            Interlocked.Decrement(ref _files);
            Interlocked.Add(ref _bytes, -sizeBytes);
            Log.ContentQuarantined(_logger, digest.ToString(), _folders.Quarantine);
        }
        catch (IOException)
        {
            // Another thread quarantined it concurrently.
        }

        return false;
    }

    private void NoteKind(Digest digest, bool isRunnable)
    {
        if (isRunnable)
        {
            _mayBeRunnable[digest.Prefix % RunnableFilterSize] = true;
        }
    }

    private void Count(long sizeBytes)
    {
        Interlocked.Increment(ref _files);
        Interlocked.Add(ref _bytes, sizeBytes);
    }
}
