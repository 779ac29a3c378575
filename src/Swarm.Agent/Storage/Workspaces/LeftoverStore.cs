using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// Keeps the <see cref="Leftovers"/> of attempts, for a bounded time and in bounded space. The oldest go first.
/// </summary>
/// <remarks>
/// They have a place of their own, because a step with many keys would push the workspaces of failures out.
/// </remarks>
internal sealed class LeftoverStore(AgentFolders folders, TimeProvider time)
{
    // Each file and each attempt counts this much more, which bounds the number of inodes too.
    private const long EntryBytes = 64 << 10;

    // They take at most one of this many parts of the space that would be free without them.
    private const int DiskParts = 4;

    // Ends the name of a file beside the folder of those that cannot be made again.
    private const string IrreplaceableMark = ".irreplaceable";

    private static readonly EnumerationOptions s_files = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    private readonly Lock _gate = new();
    private long _totalBytes;

    /// <summary>The most that they take, unless those of the latest attempt are larger.</summary>
    internal long MaxBytes { get; init; } = 100L << 30;

    private List<Entry> Entries => field ??= Load();

    /// <summary>Whether an activity's leftovers are kept. No client could fetch those of another site's.</summary>
    internal static bool Takes(ActivitySpec activity, ExecutionOptions options) =>
        options is { KeepWorkspaces: not KeepWorkspaces.Never, MaxKeptWorkspaces: > 0 }
        && activity.Delegated is null;

    /// <summary>Links files of a workspace into the store, which takes no further space.</summary>
    /// <param name="mayMove">Whether the workspace can do without a file that cannot be linked.</param>
    /// <param name="isIrreplaceable">Whether they stay for their whole lifetime, however scarce the space.</param>
    /// <exception cref="IOException">One of them cannot be kept.</exception>
    internal void Keep(
        ActivityId activity,
        Attempt attempt,
        IEnumerable<(string Path, string Name)> files,
        bool mayMove = true,
        bool isIrreplaceable = false)
    {
        string folder = folders.LeftoversOf(activity, attempt);
        lock (_gate)
        {
            // A restarted agent collects an attempt again.
            Forget(one => one.Folder == folder);
        }

        FolderRemoval.Remove(folder);
        DurableFile.CreateFolder(folders.Leftovers);
        try
        {
            foreach ((string path, string name) in files)
            {
                string target = Path.Combine(folder, name);
                Directory.CreateDirectory(Path.GetDirectoryName(target)!);

                // Some file systems have no hard links.
                if (!FileCalls.TryLink(path, target) && !(mayMove && FileCalls.TryRename(path, target)))
                {
                    File.Copy(path, target, overwrite: true);
                }
            }

            if (isIrreplaceable)
            {
                File.WriteAllBytes(folder + IrreplaceableMark, []);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            FolderRemoval.Remove(folder);
            throw;
        }

        Entry added = new(folder, time.GetUtcNow(), SizeOf(folder), isIrreplaceable);
        lock (_gate)
        {
            Entries.Add(added);
            _totalBytes += added.SizeBytes;
        }

        Trim(spared: 1);
    }

    /// <summary>An attempt's leftovers by their names, sorted; empty if they are gone.</summary>
    internal IEnumerable<(string Path, string Name)> FilesOf(ActivityId activity, Attempt attempt) =>
        folders.LeftoversOf(activity, attempt) is var folder && Directory.Exists(folder)
            ? Directory.EnumerateFiles(folder, "*", s_files).Order(StringComparer.Ordinal)
                .Select(path => (path, path[(folder.Length + 1)..]))
            : [];

    /// <summary>Deletes those that are too old, or for which the disk has no room any more.</summary>
    internal void Sweep()
    {
        if (Directory.Exists(folders.Leftovers))
        {
            HashSet<string> campaigns = [.. Directory.GetDirectories(folders.Leftovers)];
            lock (_gate)
            {
                Forget(one => Path.GetDirectoryName(one.Folder) is { } campaign
                    && !campaigns.Contains(campaign) && !Directory.Exists(campaign));
            }

            Trim(spared: DiskFailure.IsNearlyFull(folders.Leftovers) ? 0 : 1);
        }
    }

    /// <summary>Deletes all that can be made again, because running work needs the space.</summary>
    internal void Clear() => Drop((entry, _) => !entry.IsIrreplaceable);

    private static long SizeOf(string folder) =>
        EntryBytes + new DirectoryInfo(folder).EnumerateFiles("*", s_files).Sum(file => EntryBytes + file.Length);

    // The newest ones that are spared may be larger than the limit, since they were on the disk anyway.
    private void Trim(int spared)
    {
        long room = DiskFailure.FreeBytes(folders.Leftovers) + Interlocked.Read(ref _totalBytes);
        long limit = Math.Min(MaxBytes, room / DiskParts);
        DateTimeOffset expired = time.GetUtcNow().AddDays(-Leftovers.LifetimeDays);
        Drop((entry, count) =>
            entry.Kept < expired || (!entry.IsIrreplaceable && _totalBytes > limit && count > spared));
    }

    private void Drop(Func<Entry, int, bool> isDue)
    {
        HashSet<string> dropped = [];
        lock (_gate)
        {
            foreach ((int index, Entry entry) in Entries.Index())
            {
                if (isDue(entry, Entries.Count - index))
                {
                    _totalBytes -= entry.SizeBytes;
                    dropped.Add(entry.Folder);
                }
                else if (!entry.IsIrreplaceable)
                {
                    break;
                }
            }

            if (dropped.Count > 0)
            {
                Entries.RemoveAll(entry => dropped.Contains(entry.Folder));
            }
        }

        foreach (string folder in dropped)
        {
            FolderRemoval.Remove(folder);
            FileCalls.TryDelete(folder + IrreplaceableMark);
            FileCalls.TryRemoveEmpty(Path.GetDirectoryName(folder)!);
        }
    }

    private void Forget(Predicate<Entry> isGone)
    {
        long sizeBytes = Entries.FindAll(isGone).Sum(one => one.SizeBytes);
        Entries.RemoveAll(isGone);
        _totalBytes -= sizeBytes;
    }

    private List<Entry> Load()
    {
        List<Entry> found =
        [
            .. from folder in folders.LeftoverFolders
               let kept = new DateTimeOffset(Directory.GetLastWriteTimeUtc(folder))
               orderby kept
               select new Entry(folder, kept, SizeOf(folder), File.Exists(folder + IrreplaceableMark)),
        ];
        _totalBytes = found.Sum(one => one.SizeBytes);
        return found;
    }

    private sealed record Entry(string Folder, DateTimeOffset Kept, long SizeBytes, bool IsIrreplaceable);
}
