using System.Collections.Concurrent;
using System.Numerics;
using System.Text;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Ownership;

/// <summary>
/// Records who published each file below the agent's root, outside the campaigns' own folders. A record is written
/// before its file appears, outlives its campaign, and counts only while the file has the recorded content. A
/// publication that is withdrawn, and a file that somebody replaces by hand, therefore need no update.
/// </summary>
/// <remarks>Thread-safe. The files of one folder share one of 256 journals.</remarks>
internal sealed class FileOwners(AgentFolders folders)
{
    // A withdrawn publication brings an earlier version back.
    private const int KeptVersions = 8;

    private const long MinCompactedBytes = 64 << 10;
    private const int MaxCached = 250_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Dictionary<Digest, List<OwnedFile>>> _journals = [];
    private readonly ConcurrentDictionary<(Digest Key, FileStat Stat), Digest> _hashes = [];

    private string RealRoot => field ??= FileCalls.RealPath(folders.Root) ?? folders.Root;

    /// <summary>Who published the file at a real path; null if no campaign did, or it has changed since.</summary>
    /// <remarks>It hashes a file that has a recorded size but another inode or time, as after a restore.</remarks>
    /// <exception cref="IOException">The journal or the file cannot be read.</exception>
    internal FileOwner? Find(string realPath, FileStat stat) => FindVersion(realPath, stat)?.Owner;

    /// <summary>The same with the whole record.</summary>
    internal OwnedFile? FindVersion(string realPath, FileStat stat)
    {
        if (!stat.IsFile || Locate(realPath) is not var (journal, key))
        {
            return null;
        }

        OwnedFile[] versions;
        lock (_gate)
        {
            versions = [.. Load(journal).GetValueOrDefault(key, []).Where(one => one.SizeBytes == stat.SizeBytes)];
        }

        return versions.LastOrDefault(one => one.IsUntouched(stat))
            ?? versions.LastOrDefault(one => one.Content == Hash(realPath, key, stat));
    }

    /// <summary>The record of a file if a campaign of a user's trigger published it; otherwise null.</summary>
    /// <exception cref="IOException">The journal cannot be read.</exception>
    internal OwnedFile? FindOfTrigger(string realPath, FileStat stat, string trigger, string user)
    {
        try
        {
            return FindVersion(realPath, stat) is { } file && file.Owner.Name == user
                && TriggerFirings.NumberOf(trigger, file.Owner.Campaign) is not null ? file : null;
        }
        catch (Exception failure) when (
            failure is IOException or UnauthorizedAccessException && !FileCalls.MayRead(realPath))
        {
            // It has vanished, or somebody has closed it to the agent.
            return null;
        }
    }

    /// <summary>Whether this agent has recorded an upload of some content to a URL.</summary>
    /// <exception cref="IOException">The journal cannot be read.</exception>
    internal bool HasUploaded(string url, Digest content)
    {
        (string journal, Digest key) = Locate(url)!.Value;
        lock (_gate)
        {
            return Load(journal).GetValueOrDefault(key, []).Exists(one => one.Content == content);
        }
    }

    /// <summary>Records files by the real paths or URLs that they have or are about to get.</summary>
    /// <exception cref="IOException">A journal cannot be written.</exception>
    internal void Add(IEnumerable<(string RealPath, OwnedFile File)> files)
    {
        foreach (IGrouping<string, (Digest Key, OwnedFile File)> journal in
            from one in files
            let place = Locate(one.RealPath)
            where place is not null
            group (place.Value.Key, one.File) by place.Value.Journal)
        {
            lock (_gate)
            {
                Append(journal.Key, [.. journal]);
            }
        }
    }

    private static Digest DigestOf(string text) => Digest.Of(Encoding.UTF8.GetBytes(text));

    private static void Remember(Dictionary<Digest, List<OwnedFile>> files, Digest key, OwnedFile file)
    {
        List<OwnedFile> versions = files.GetValueOrDefault(key) ?? (files[key] = new(1));
        versions.Add(file);
        if (versions.Count > KeptVersions)
        {
            versions.RemoveAt(0);
        }
    }

    private static byte[] Encode(IEnumerable<(Digest Key, OwnedFile File)> files) =>
        Encoding.UTF8.GetBytes(string.Concat(files.Select(one => one.File.Format(one.Key))));

    // The paths are relative, so that the records survive a move of the root.
    private (string Journal, Digest Key)? Locate(string realPath)
    {
        bool isUrl = !Path.IsPathRooted(realPath);
        if (!isUrl && !RefPath.IsWithin(realPath, RealRoot))
        {
            return null;
        }

        string path = isUrl ? realPath : realPath[RealRoot.Length..];
        string name = DigestOf(Path.GetDirectoryName(path) ?? "").ToString()[..2];
        return (Path.Combine(folders.Owners, name), DigestOf(path));
    }

    private void Append(string journal, (Digest Key, OwnedFile File)[] added)
    {
        byte[] lines = Encode(added);
        long before;
        DurableFile.CreateFolder(folders.Owners);
        using (FileStream file = new(journal, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, 0))
        {
            before = file.Length;
            file.Write(lines);

            // A file without a record is the operator's, so a power cut must not take another user's record.
            file.Flush(flushToDisk: added.Any(one => !one.File.Owner.IsOperator));
        }

        if (_journals.TryGetValue(journal, out Dictionary<Digest, List<OwnedFile>>? cached))
        {
            Array.ForEach(added, one => Remember(cached, one.Key, one.File));
        }

        // A file that is replaced again and again would fill its journal, so each doubling drops the old versions.
        if (before >= MinCompactedBytes
            && BitOperations.Log2((ulong)before) < BitOperations.Log2((ulong)(before + lines.Length)))
        {
            Compact(journal, before + lines.Length);
        }
    }

    // It is rewritten only if that halves it, or the next few lines would double it again.
    private void Compact(string journal, long sizeBytes)
    {
        byte[] kept = Encode(Load(journal).SelectMany(one => one.Value, (one, file) => (one.Key, file)));
        if (kept.Length <= sizeBytes / 2)
        {
            DurableFile.Put(journal, kept, overwrite: true);
        }
    }

    private Dictionary<Digest, List<OwnedFile>> Load(string journal)
    {
        if (_journals.TryGetValue(journal, out Dictionary<Digest, List<OwnedFile>>? files))
        {
            return files;
        }

        files = [];
        foreach (string line in File.Exists(journal) ? File.ReadLines(journal) : [])
        {
            if (OwnedFile.Parse(line) is var (key, file))
            {
                Remember(files, key, file);
            }
        }

        if (_journals.Values.Sum(one => one.Count) > MaxCached)
        {
            _journals.Clear();
        }

        return _journals[journal] = files;
    }

    private Digest Hash(string realPath, Digest key, FileStat stat)
    {
        if (_hashes.TryGetValue((key, stat), out Digest known))
        {
            return known;
        }

        if (_hashes.Count > MaxCached)
        {
            _hashes.Clear();
        }

        return _hashes[(key, stat)] = FileHasher.Hash(realPath, stat.SizeBytes);
    }
}
