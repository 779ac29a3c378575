using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Reuse;

/// <summary>Copies the checkpoint paths of one attempt into the content store, and out of it.</summary>
internal sealed class CheckpointFiles(
    Workspace workspace,
    IReadOnlyList<string> paths,
    InputWatch inputs,
    DiskContentStore store,
    ManifestFetcher manifests,
    TimeProvider time)
{
    private const string CopyName = "checkpoint-copy";
    private const int MaxAgeSeconds = 10_000_000;
    private const int MaxSmallFiles = 100;
    private const int MaxSmallBytes = 16 << 20;

    private Dictionary<string, (FileStat Facts, OutputFile File)> _stored = [];

    private string RealRoot => FileCalls.RealPath(workspace.Root) ?? workspace.Root;

    /// <summary>Writes the files of a checkpoint into the workspace, in place of inputs of the same name.</summary>
    /// <exception cref="SwarmException">No agent holds them, a transfer failed, or the disk is full.</exception>
    internal async Task RestoreAsync(OutputManifest manifest, CancellationToken cancellationToken)
    {
        IReadOnlyList<OutputFile> files = await manifests.FetchAsync(manifest, cancellationToken);
        RemoveOthers([.. files.SelectMany(file => RefPath.WithFolders(file.Path))]);
        DateTime now = time.GetUtcNow().UtcDateTime;
        int lastRank = files.Select(file => file.WriteOrder).DefaultIfEmpty().Max();
        foreach (OutputFile file in files.Where(file => paths.Any(path => RefPath.IsWithin(file.Path, path))))
        {
            (string folder, string below) = workspace.Locate(file.Path);
            string target = below.Length > 0 ? SafePath.Prepare(folder, below) : folder;
            if (file.IsDirectory)
            {
                Directory.CreateDirectory(target);
                continue;
            }

            File.Delete(target);
            await manifests.CopyAsync(file, target, cancellationToken);

            // Programs often pick the newest of several checkpoint files. Some compare whole seconds only.
            double age = Math.Min(lastRank - (double)file.WriteOrder, MaxAgeSeconds);
            File.SetLastWriteTimeUtc(target, now.AddSeconds(-age));
        }
    }

    /// <summary>Whether there are files, and so few and small ones that a copy costs next to nothing.</summary>
    internal bool AreSmall() => Find().Values is { Count: > 0 and <= MaxSmallFiles } files
        && files.Sum(file => file.Stat.SizeBytes) <= MaxSmallBytes;

    /// <summary>
    /// Stores the files as they are now. The stored contents are marked to stay until the log names them.
    /// </summary>
    /// <param name="isLast">Whether the program has ended. Files that look unchanged are then read too.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>The files; null if the program had not finished one, or changed them meanwhile.</returns>
    internal async Task<IReadOnlyList<OutputFile>?> SnapshotAsync(bool isLast, CancellationToken cancellationToken)
    {
        // A writer that opens a file after the first check changes its status, which the second listing shows.
        SortedDictionary<string, FoundFile> found = Find();
        return AreUnfinished(found, isLast) ? null
            : await StoreAsync(found, isLast, () => Find().SequenceEqual(found), cancellationToken);
    }

    /// <summary>The same while the program runs, maybe on another host.</summary>
    /// <param name="fetch">Updates the workspace from that host, or returns false; null on this host.</param>
    /// <param name="cancellationToken">Ends it.</param>
    internal async Task<IReadOnlyList<OutputFile>?> SnapshotAsync(
        Func<CancellationToken, Task<bool>>? fetch, CancellationToken cancellationToken)
    {
        if (fetch is not null && !await fetch(cancellationToken))
        {
            return null;
        }

        if (await SnapshotAsync(isLast: false, cancellationToken) is { } files)
        {
            return files;
        }

        // A program that replaces its files all the time has no version that outlasts a look for its writers.
        SortedDictionary<string, FoundFile> found = Find();
        using LinkedVersions linked = new(RealRoot, found);
        return Find().Select(VersionOf).SequenceEqual(found.Select(VersionOf))
            && (fetch is null || await fetch(cancellationToken)) && !AreUnfinished(found, isLast: false)
            && linked.AreUnchanged
                ? await StoreAsync(linked.Files, readsAll: true, () => linked.AreUnchanged, cancellationToken) : null;

        static object VersionOf(KeyValuePair<string, FoundFile> one) =>
            (one.Key, LinkedVersions.VersionOf(one.Value.Stat));
    }

    private bool AreUnfinished(SortedDictionary<string, FoundFile> found, bool isLast)
    {
        string root = RealRoot;
        Dictionary<string, long> written = found.Values.Where(file => !file.Stat.IsFolder).DistinctBy(file => file.Path)
            .ToDictionary(file => Path.GetRelativePath(root, file.Path), file => file.Stat.WrittenNanos);
        return UnfinishedWrites.FindIn(workspace.Root).Any(written.ContainsKey) || (isLast
            ? RemoteWriters.WereKilled(workspace.Root, written) : RemoteWriters.MayBeWriting(workspace.Root, written));
    }

    private async Task<IReadOnlyList<OutputFile>?> StoreAsync(
        SortedDictionary<string, FoundFile> found,
        bool readsAll,
        Func<bool> areUnchanged,
        CancellationToken cancellationToken)
    {
        using ContentPins.Scope use = store.BeginPinScope();
        Dictionary<string, (FileStat Facts, OutputFile File)> stored = [];
        foreach ((string path, FoundFile file) in found)
        {
            if (file.Stat.IsFolder)
            {
                stored[path] = (file.Stat, OutputFile.EmptyDirectory(path));
                continue;
            }

            OutputFile? known = !readsAll && _stored.TryGetValue(path, out (FileStat Facts, OutputFile File) old)
                && old.Facts == file.Stat ? old.File : null;
            if (known is not null)
            {
                use.Pin(known.Digest);
            }

            stored[path] = (file.Stat, known is not null && store.SizeOf(known.Digest) is not null
                ? known : await StoreAsync(file, use, cancellationToken) with { Path = path });
        }

        _stored = stored;
        if (!areUnchanged())
        {
            return null;
        }

        if (await inputs.CheckAsync(cancellationToken) is { } input)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected, $"the shared input '{Printable.Of(input.Name)}' was changed in place");
        }

        OutputFile[] files =
            [.. WriteOrder.Ranked([.. found.Select(one => (stored[one.Key].File, one.Value.Stat.WrittenNanos))])];
        await store.EnsureEmptyBlobAsync(files, use, cancellationToken);
        Array.ForEach(files, file => store.MarkUpload(file.Digest));
        if (files.Length > OutputManifest.MaxInline)
        {
            byte[] list = OutputManifest.Encode(files);
            store.MarkUpload(Digest.Of(list));
            await store.ImportAsync(list, cancellationToken);
        }

        return files;
    }

    // An input that a saved folder lacks was removed by the program.
    private void RemoveOthers(HashSet<string> saved)
    {
        foreach (string gone in Find().Keys
            .Where(name => paths.Any(path => saved.Contains(path) && RefPath.IsWithin(name, path)))
            .SelectMany(name => RefPath.WithFolders(name).TakeWhile(path => !saved.Contains(path))))
        {
            (string folder, string below) = workspace.Locate(gone);
            string path = Path.Combine(folder, below);
            if (File.Exists(path))
            {
                File.Delete(path);
            }
            else
            {
                FileCalls.TryRemoveEmpty(path);
            }
        }
    }

    private SortedDictionary<string, FoundFile> Find()
    {
        SortedDictionary<string, FoundFile> found = new(StringComparer.Ordinal);
        TreeWalk walk = new(workspace.Root, ErrorCode.OutputRejected) { FindsEmptyFolders = true };
        FolderModes folders = new(workspace.Root);
        foreach (string path in paths)
        {
            (string folder, string below) = workspace.Locate(path);
            string start = Path.Combine(folder, below);
            foreach (FoundFile file in FileCalls.Stat(start, follow: true) is null ? [] : walk.Files(start))
            {
                string name = RefPath.Join(path, file.RelativePath);
                FileStat facts = folders.Restrict(file.Path, file.Stat);
                found[name] = RefPath.IsPlain(name) ? file with { Stat = facts } : throw new SwarmException(
                    ErrorCode.OutputRejected, $"the path '{Printable.Of(name, 60)}' is too long");
            }
        }

        return found;
    }

    // The program still runs. The file is opened without the advisory lock that .NET takes, which could fail the
    // program's own lock, and is checked after opening: a folder on its path may have become a link meanwhile.
    private async Task<OutputFile> StoreAsync(
        FoundFile file, ContentPins.Scope use, CancellationToken cancellationToken)
    {
        using SafeFileHandle source = LiveFile.Open(file.Path);
        string copy = Path.Combine(workspace.Root, CopyName);
        try
        {
            File.Delete(copy);
            await using (FileStream target = new(copy, FileMode.CreateNew, FileAccess.Write))
            {
                FileCalls.SetMode(copy, (ushort)(ContentModes.Of(false, file.Stat.Mode) | FileStat.OwnerWrites));
                if (!FileCalls.TryClone(source, target.SafeFileHandle))
                {
                    await using FileStream content = new(source, FileAccess.Read);
                    await content.CopyToAsync(target, cancellationToken);
                }
            }

            OutputFile taken = await store.ImportFileAsync(copy, use, cancellationToken);
            return taken with { Executable = file.Stat.IsExecutable };
        }
        finally
        {
            File.Delete(copy);
        }
    }
}
