using System.Collections.Concurrent;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// One run's changes to a results folder. It records what is saved, sets aside what would be lost or is outdated, and
/// names the files of other runs.
/// </summary>
/// <param name="client">The client.</param>
/// <param name="folder">The results folder.</param>
/// <param name="guard">Knows the run's inputs.</param>
/// <param name="run">The run.</param>
internal sealed class FolderUpdate(SwarmClient client, ResultFolder folder, InputGuard guard, CampaignSummary run)
{
    private readonly Lock _lock = new();
    private readonly SortedSet<string> _outdated = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _inTheWay = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _others = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SavedResult> _saved = [];
    private readonly ConcurrentDictionary<(string Run, DateTimeOffset Submitted), bool> _isInSwarm = [];
    private HashSet<SavedResult> _atStart = [];
    private bool _hasEnded;

    internal ResultRecord Record { get; } = new(folder, client.Connection.Time);

    /// <summary>Whether the folder had files, but no record of this campaign, as after an older release.</summary>
    internal bool IsUnrecorded { get; private set; }

    /// <summary>What this update has saved.</summary>
    internal IEnumerable<SavedResult> Saved => _saved.Values;

    internal async Task BeginAsync(CancellationToken cancellationToken)
    {
        await Record.ReadAsync(cancellationToken).ConfigureAwait(false);
        _atStart = [.. Record.Files];
        IsUnrecorded = folder.HadFiles && !_atStart.Any(file => file.Campaign == run.Name);
    }

    /// <summary>Whether this update has saved a file, and no other has replaced it.</summary>
    internal bool HasSaved(OutputFile file) => _saved.GetValueOrDefault(file.Path) is { } saved
        && saved.Sha256 == $"{file.Digest}" && Record.Find(file.Path) == saved && File.Exists(folder.PathOf(file.Path));

    /// <summary>Whether this update has saved a file at a path, and no other has put different content there.</summary>
    internal bool HasContentAt(string path) =>
        _saved.GetValueOrDefault(path) is { } saved && Record.Find(path)?.Sha256 == saved.Sha256;

    /// <summary>
    /// Whether a result's content is at its place. The file is hashed, because an edit may keep its size and time.
    /// </summary>
    internal async Task<bool> IsPresentAsync(OutputFile file, CancellationToken cancellationToken) =>
        (Record.Find(file.Path) is not { } recorded || recorded.Sha256 == $"{file.Digest}")
        && await FileContent.IsAsync(folder.PathOf(file.Path), [file], cancellationToken).ConfigureAwait(false);

    /// <summary>Makes room for downloaded files just before they get their names, and records them.</summary>
    /// <param name="files">The files, with their paths in the folder.</param>
    /// <param name="kept">Those that were already there, and are only recorded.</param>
    /// <param name="activity">The name of their activity.</param>
    /// <param name="attempt">Its attempt; 0 if that is not known.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="IOException">A file that is in the way cannot be moved.</exception>
    internal async Task AdmitAsync(
        IEnumerable<OutputFile> files, IEnumerable<OutputFile> kept, string activity, int attempt,
        CancellationToken cancellationToken)
    {
        SavedResult[] admitted = [.. files.Select(file => SavedResult.Of(file, run, activity, attempt))];

        // A project's file stays the user's, because later runs do not send recorded files.
        SavedResult[] recorded =
        [
            .. admitted.Concat(kept.Select(file => SavedResult.Of(file, run, activity, attempt)))
                .Where(file => !guard.IsInput(folder.PathOf(file.Path))),
        ];
        foreach (SavedResult file in admitted.Where(file => File.Exists(folder.PathOf(file.Path))))
        {
            OutputFile[] replaceable = Record.Find(file.Path) is { } old
                && await IsReplaceableAsync(old, cancellationToken).ConfigureAwait(false)
                    ? [file.ToFile(), old.ToFile()] : [file.ToFile()];
            if (!await FileContent.IsAsync(folder.PathOf(file.Path), replaceable, cancellationToken)
                .ConfigureAwait(false))
            {
                MoveOutOfTheWay(file.Path);
            }
        }

        await Record.AddAsync(recorded, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Notes that admitted files have their names.</summary>
    internal void Confirm(IEnumerable<OutputFile> files)
    {
        foreach (SavedResult file in files.Select(one => Record.Find(one.Path)).OfType<SavedResult>())
        {
            if (file.IsOf(run))
            {
                _saved[file.Path] = file;
            }
        }
    }

    /// <exception cref="IOException">The file cannot be moved.</exception>
    internal void MoveOutOfTheWay(string path) => SetAside(path, _inTheWay);

    /// <summary>Sets a file aside if it is as a run of this campaign saved it, and otherwise names it.</summary>
    internal async Task OutdateAsync(string path, CancellationToken cancellationToken)
    {
        Name([path]);
        try
        {
            if (Record.Find(path) is { } file && file.Campaign == run.Name
                && await folder.HoldsAsync(file, cancellationToken).ConfigureAwait(false))
            {
                SetAside(path, _outdated);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // It stays, and is named.
        }
    }

    /// <summary>Notes files that are not results of this run.</summary>
    internal void Name(IEnumerable<string> paths)
    {
        lock (_lock)
        {
            _others.UnionWith(paths);
        }
    }

    /// <summary>Returns the warnings about what was set aside and what was left.</summary>
    /// <param name="belongs">Whether a path has a result of this run or an input.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    internal async Task<IEnumerable<string>> FinishAsync(
        Func<string, bool> belongs, CancellationToken cancellationToken)
    {
        foreach (string path in _outdated)
        {
            folder.Prune(path);
        }

        await Record.CompactAsync(file => _atStart.Contains(file) || _outdated.Contains(file.Path), cancellationToken)
            .ConfigureAwait(false);
        Name(Record.Files.Where(file => !file.IsOf(run)).Select(file => file.Path));
        _others.RemoveWhere(
            path => IsHiddenAndUnrecorded(path) || belongs(path) || !IsFileOrLink(new FileInfo(folder.PathOf(path))));

        // Another run may be saving here at the same time.
        Name(Saved.Where(file => Record.Find(file.Path)?.Sha256 != file.Sha256).Select(file => file.Path));
        string? list = folder.List(_others.Count > EarlierRuns.MaxNamed ? _others : []);
        string[] left = _others.Count == 0 ? [] :
        [
            $"'{folder.Root}' also holds what is not a result of this run: {EarlierRuns.Named(_others)}"
                + (list is null ? "" : $"; '{list}' lists all"),
        ];
        return End(left);
    }

    /// <summary>The warnings of an update that stops early; none if it has already ended.</summary>
    internal IEnumerable<string> Abandon() => _hasEnded ? [] : End(Record.Files.All(file => file.IsOf(run)) ? [] :
    [
        $"'{folder.Root}' is incomplete, and still holds results of another run; fetch the rest into it with "
            + $"'swarm data get {run.Id} DIR'",
    ]);

    private string[] End(string[] left)
    {
        _hasEnded = true;
        return
        [
            .. Moved(_outdated, "outdated result(s)"),
            .. Moved(_inTheWay, "file(s) that were in the way of a result"),
            .. left,
            .. Record.Warnings,
        ];
    }

    private static bool IsFileOrLink(FileInfo file) => file.Exists || file.LinkTarget is not null;

    // Nobody takes the files of .git or .snakemake for results.
    private bool IsHiddenAndUnrecorded(string path) =>
        Record.Find(path) is null && path.Split('/').Any(name => name.StartsWith('.'));

    // Only what can be fetched again may be overwritten. After a retry the swarm forgets a run's earlier results.
    private async Task<bool> IsReplaceableAsync(SavedResult old, CancellationToken cancellationToken)
    {
        if (old.Campaign != run.Name || old.IsOf(run))
        {
            return _saved.GetValueOrDefault(old.Path) == old;
        }

        if (!_isInSwarm.TryGetValue((old.Run, old.Submitted), out bool isInSwarm))
        {
            _isInSwarm[(old.Run, old.Submitted)] = isInSwarm =
                await EarlierRuns.FindAsync(client, old, cancellationToken).ConfigureAwait(false) is not null;
        }

        return isInSwarm;
    }

    private void SetAside(string path, SortedSet<string> moved)
    {
        lock (_lock)
        {
            if (File.Exists(folder.PathOf(path)))
            {
                folder.SetAside(path);
                moved.Add(path);
            }
        }
    }

    private IEnumerable<string> Moved(SortedSet<string> paths, string what) =>
        paths.Count == 0 ? [] : [$"moved {paths.Count} {what} to '{folder.Aside}': {EarlierRuns.Named(paths)}"];
}
