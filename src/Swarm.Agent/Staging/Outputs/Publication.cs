using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// What one attempt changed at its destinations. It keeps the files that it replaced until the log has decided on the
/// result, so that a rejected attempt can be taken back.
/// </summary>
internal sealed class Publication(PendingFiles pending, string runFolder, ReplaceableFiles replaceable)
{
    private readonly List<Change> _changes = [];
    private readonly HashSet<string> _seenFolders = new(StringComparer.Ordinal);
    private readonly HashSet<string> _newFolders = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Backup, long ChangedNanos)> _replaced = new(StringComparer.Ordinal);

    /// <summary>
    /// The files that it replaced, by their paths below the agent's root: where each is kept, and when it had changed.
    /// </summary>
    internal IReadOnlyDictionary<string, (string Backup, long ChangedNanos)> Replaced => _replaced;

    /// <summary>The paths below the agent's root at which it left the file of a later firing of its trigger.</summary>
    internal HashSet<string> Yielded { get; } = new(StringComparer.Ordinal);

    /// <summary>The new paths of the <see cref="KeptFiles"/> that were in its way.</summary>
    internal HashSet<string> Kept { get; } = new(StringComparer.Ordinal);

    // A workspace is in a folder named after its campaign.
    private string Campaign => Path.GetFileName(Path.GetDirectoryName(runFolder))!;

    /// <summary>Notes a file that an interrupted attempt has kept, and has not told the user about.</summary>
    internal void NoteKeptEarlier(string path)
    {
        if (KeptFiles.PlaceOf(path, Campaign) is var place && FileCalls.Stat(place, follow: false) is not null)
        {
            Kept.Add(place);
        }
    }

    /// <summary>Notes which of a folder and its ancestors do not exist yet.</summary>
    internal void NoteNewFolders(string folder)
    {
        while (_seenFolders.Add(folder) && !Path.Exists(folder))
        {
            lock (pending.Gate)
            {
                _newFolders.Add(folder);
                pending.Add(folder, this);
            }

            folder = Path.GetDirectoryName(folder)!;
        }
    }

    /// <summary>Notes a file that has appeared with its folder. The caller holds the gate.</summary>
    /// <param name="path">Its real path.</param>
    /// <param name="link">Its status if it is known to be a hard link, of which only the inode counts.</param>
    internal void NoteCreated(string path, FileStat? link = null) => Add(path, null, link);

    /// <summary>Renames a file to its destination. The caller holds the gate.</summary>
    /// <param name="target">The destination's path below the agent's root.</param>
    /// <param name="path">Its real path.</param>
    /// <param name="temporary">The file.</param>
    /// <param name="confined">The rights of its owner; null for one who may replace any file.</param>
    /// <exception cref="SwarmException">Somebody else's file has appeared there.</exception>
    internal void Replace(string target, string path, string temporary, FileRights? confined)
    {
        if (FileCalls.TryRename(temporary, path))
        {
            NoteCreated(path);
            return;
        }

        confined?.RequireWritable(path);
        FileStat? before = FileCalls.Stat(path, follow: false);
        string? kept = replaceable.Contains(target, path) ? null : Keep(path);
        Apply(path, kept, () => File.Move(temporary, path, overwrite: true));
        if (before is { IsFile: true } file && _changes[^1].Backup is { } backup)
        {
            _replaced[target] = (backup, file.ChangedNanos);
        }
    }

    /// <summary>Removes a file. The caller holds the gate.</summary>
    internal void Remove(string path) => Apply(path, null, () => File.Delete(path));

    /// <summary>Makes the changes final, because the log has accepted the result.</summary>
    internal void Confirm() => Settle(isWithdrawn: false);

    /// <summary>Undoes the changes, except at paths that have changed again since.</summary>
    internal void Withdraw() => Settle(isWithdrawn: true);

    private void Apply(string path, string? kept, Action change)
    {
        string? backup = kept ?? (FileCalls.Stat(path, follow: false) is { IsFolder: false } ? SetAside(path) : null);
        try
        {
            change();
        }
        finally
        {
            Add(path, backup);
        }
    }

    private void Add(string path, string? backup, FileStat? link = null)
    {
        _changes.Add(new Change(path, backup, link ?? FileCalls.Stat(path, follow: false)));
        pending.Add(path, this);
    }

    private string Keep(string path)
    {
        string place = KeptFiles.FreePlaceOf(path, Campaign, taken => FileCalls.Stat(taken, follow: false) is not null);
        string folder = Path.GetDirectoryName(path)!;
        NoteNewFolders(Path.GetDirectoryName(place)!);
        place = SafePath.Prepare(folder, place[(folder.Length + 1)..]);
        if (!FileCalls.TryLink(path, place))
        {
            File.Move(path, place);
        }

        Kept.Add(place);
        return place;
    }

    private string SetAside(string path)
    {
        string backup = DiskContentStore.TemporarySiblingOf(Path.Combine(runFolder, "replaced"));
        if (FileCalls.TryLink(path, backup))
        {
            return backup;
        }

        // Another file system, or one without hard links, or a file of another user.
        backup = DiskContentStore.TemporarySiblingOf(path);
        if (!FileCalls.TryLink(path, backup))
        {
            File.Move(path, backup, overwrite: true);
        }

        return backup;
    }

    private void Settle(bool isWithdrawn)
    {
        lock (pending.Gate)
        {
            foreach (Change change in _changes)
            {
                if (pending.Remove(change.Path, this) && isWithdrawn && change.IsLatest())
                {
                    change.Undo();
                }

                if (change.Backup is { } backup && !Kept.Contains(backup))
                {
                    FileCalls.TryDelete(backup);
                }
            }

            string[] own = [.. _newFolders.Where(folder => pending.Remove(folder, this))];
            pending.RemoveFolders(isWithdrawn ? own : []);
            _changes.Clear();
            _newFolders.Clear();
        }
    }

    private sealed record Change(string Path, string? Backup, FileStat? Left)
    {
        // The status of a link into the store changes with each other link to it, so only its inode can be compared.
        internal bool IsLatest()
        {
            FileStat? now = FileCalls.Stat(Path, follow: false);
            return Left is { Links: > 1 } link ? now?.Inode == link.Inode : now == Left;
        }

        internal void Undo()
        {
            if (Backup is null)
            {
                FileCalls.TryDelete(Path);
                return;
            }

            try
            {
                File.Move(Backup, Path, overwrite: true);
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                // The rejected attempt's file is complete, and stays until another attempt replaces it.
            }
        }
    }
}
