using System.Collections.Concurrent;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage;

/// <summary>
/// A digest cache for user files that are offered to peers in place. Each file is hashed once and is served only while
/// its status is unchanged.
/// </summary>
/// <param name="maxFiles">The capacity, at about 400 bytes per entry; also the limit for one folder.</param>
internal sealed class FileDigestCache(int maxFiles = 262_144)
{
    private readonly ConcurrentDictionary<string, Entry> _byPath = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Digest, Entry> _byDigest = new();
    private readonly SingleFlight<string, Entry> _hashing = new();

    /// <summary>The digest and length of a file as it is now.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    internal async ValueTask<(Digest Digest, long SizeBytes)> DescribeAsync(
        string path, CancellationToken cancellationToken)
    {
        if (!_byPath.TryGetValue(path, out Entry? entry) || !entry.IsUnchanged)
        {
            entry = await _hashing.GetAsync(path, () => HashAsync(path), cancellationToken);
        }

        // Also on a cache hit: an identical file may have replaced it in the digest index and changed since.
        Add(entry);
        return (entry.Digest, entry.Facts.SizeBytes);
    }

    /// <summary>Hashes all files of a folder and caches them together.</summary>
    /// <exception cref="SwarmException">There are too many.</exception>
    /// <exception cref="IOException">One cannot be read.</exception>
    internal async ValueTask<IReadOnlyList<OutputFile>> DescribeAsync(
        IReadOnlyList<FoundFile> folder, CancellationToken cancellationToken)
    {
        if (folder.Count > maxFiles)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"the folder has {folder.Count} files, more than {maxFiles}; name its parts, or pack it");
        }

        // Make room first, because the recipient of the listing will request all of these files.
        if (_byPath.Count + folder.Count(file => !_byPath.ContainsKey(file.Path)) > maxFiles)
        {
            Clear();
        }

        List<OutputFile> files = [];
        foreach (FoundFile file in folder)
        {
            (Digest digest, long sizeBytes) = await DescribeAsync(file.Path, cancellationToken);
            files.Add(new OutputFile(file.RelativePath, sizeBytes, digest, file.Stat.IsExecutable));
        }

        return files;
    }

    /// <summary>Serves a file whose digest is known otherwise, while its status is unchanged.</summary>
    internal void Offer(string path, Digest digest, FileStat facts)
    {
        if (_byDigest.Count >= 2 * maxFiles)
        {
            Clear();
        }

        _byDigest[digest] = new Entry(path, digest, facts);
    }

    /// <summary>Stops serving a file that turned out not to have its digest.</summary>
    internal void Withdraw(Digest digest)
    {
        if (_byDigest.TryRemove(digest, out Entry? entry))
        {
            _byPath.TryRemove(entry.Path, out _);
        }
    }

    /// <summary>Opens an unchanged cached file by digest; null if there is none.</summary>
    internal FileStream? TryOpen(Digest digest)
    {
        if (!_byDigest.TryGetValue(digest, out Entry? entry) || !entry.IsUnchanged)
        {
            return null;
        }

        try
        {
            return new FileStream(entry.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private async Task<Entry> HashAsync(string path)
    {
        FileStat before = FileCalls.Stat(path, follow: false) ?? throw new FileNotFoundException(path);
        await FileClock.WaitUntilPastAsync(before.ChangedNanos, CancellationToken.None);
        (Digest digest, _) = await FileHasher.HashAsync(path, CancellationToken.None);

        // Its callers may have stopped waiting.
        Entry entry = new(path, digest, before);
        Add(entry);
        return entry;
    }

    private void Add(Entry entry)
    {
        if (_byPath.Count >= maxFiles && !_byPath.ContainsKey(entry.Path))
        {
            Clear();
        }

        _byPath[entry.Path] = entry;
        _byDigest[entry.Digest] = entry;
    }

    private void Clear()
    {
        _byPath.Clear();
        _byDigest.Clear();
    }

    /// <summary>A file as it was when it was hashed.</summary>
    private sealed record Entry(string Path, Digest Digest, FileStat Facts)
    {
        internal bool IsUnchanged => FileCalls.Stat(Path, follow: false) == Facts;
    }
}
