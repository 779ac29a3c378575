using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Messages;
using Swarm.Core.State.Triggers;

namespace Swarm.Agent.Triggers;

/// <summary>Follows a trigger's folder, and keeps the journal of its fired files in step with the log.</summary>
/// <param name="journal">The path of the trigger's <see cref="FiredFiles"/>.</param>
/// <param name="findFolder">Gives the folder's real path; null while it does not exist.</param>
/// <param name="owners">Tells which files the trigger's own campaigns have published.</param>
/// <param name="digests">Hashes the files that fire.</param>
/// <param name="time">Measures how long files are unchanged.</param>
/// <param name="onHeld">Called once with the path and the reason of each skipped or incomplete set.</param>
internal sealed class FolderWatcher(
    string journal,
    Func<TriggerRecord, string?> findFolder,
    FileOwners owners,
    FileDigestCache digests,
    TimeProvider time,
    Action<string, string> onHeld) : IDisposable
{
    // A journal with this mark also has the files from before the trigger that are in folders which match.
    private const ulong CoversSubfolders = 1;

    private FiredFiles? _fired;
    private DataSetFinder? _finder;
    private PendingSets? _pending;
    private bool? _mayBeShared;

    /// <summary>What its <see cref="FolderSignal"/> has shown of the writers.</summary>
    internal WriterEvents Events { get; } = new();

    /// <summary>Finds the file system of a folder.</summary>
    internal required Func<string, FileSystemKind> FileSystemOf { get; init; }

    /// <summary>Why the folder cannot be watched; null if it can.</summary>
    internal string? Problem { get; private set; }

    /// <summary>What the last refresh found; null before the first. Any thread may read it.</summary>
    internal Backlog? Backlog { get; private set; }

    /// <summary>The time until a set has settled or there is more to examine; null for neither.</summary>
    internal TimeSpan? UntilDue(TriggerTerms terms) => _pending is { IsBusy: true } ? TimeSpan.Zero : _pending?.All
        .Select(one => TimeSpan.FromMicroseconds(terms.SettleMicros) - time.GetElapsedTime(one.Since))
        .Where(left => left > TimeSpan.Zero).Min(left => (TimeSpan?)left);

    /// <summary>Finds out what is new in the folder.</summary>
    /// <param name="trigger">The trigger now.</param>
    /// <param name="rights">Its owner's rights now; null if the owner is not confined.</param>
    /// <param name="takeChanges">Gives the paths that were notified for a folder, with or without subfolders.</param>
    /// <param name="cancellationToken">Ends a listing.</param>
    /// <exception cref="IOException">The folder or the journal cannot be used.</exception>
    /// <exception cref="SwarmException">The folder may not be read at this agent.</exception>
    internal void Refresh(
        TriggerRecord trigger,
        FileRights? rights,
        Func<string, bool, string[]> takeChanges,
        CancellationToken cancellationToken)
    {
        string? folder = findFolder(trigger);
        Problem = Directory.Exists(folder) ? null : $"'{trigger.Terms.Folder}' is not a folder yet";
        if (Problem is not null || folder != _finder?.Folder)
        {
            Dispose();
        }

        if (Problem is null)
        {
            _finder ??= new DataSetFinder(
                trigger.Terms,
                folder!,
                (path, stat) => owners.FindOfTrigger(path, stat, trigger.Terms.Name, trigger.Owner.Name));
            string[] changes = takeChanges(folder!, _finder.IsRecursive);
            FiredFiles fired = CatchUp(trigger, cancellationToken);
            _pending ??= new PendingSets(trigger.Terms, _finder, fired, time);
            _pending.Rights = rights;
            _pending.Refresh(changes, cancellationToken);
            if (rights?.MayList(RefPath.Join(folder!, "file"), folder!) == false)
            {
                Problem = $"the mode of '{trigger.Terms.Folder}' or of a folder above it hides the operator's files "
                    + $"from {trigger.Owner}; ask an operator to run 'chmod o+rx' on it";
            }
        }

        Report(trigger.Terms);
    }

    /// <summary>The files to fire after a refresh, oldest first; empty if none are due.</summary>
    internal async Task<TriggerFile[]> NextAsync(
        TriggerDefinition trigger, CampaignGraph template, CancellationToken cancellationToken)
    {
        if (_pending is null)
        {
            return [];
        }

        Writers writers = new(_finder!.Folder, Events, _mayBeShared ??= FileSystemOf(_finder.Folder).MayBeShared);
        return await new BatchBuilder(trigger, _finder.Folder, _pending, writers, digests, time)
            .BuildAsync(template, cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _pending?.Dispose();
        (_pending, _finder, _mayBeShared) = (null, null, null);
    }

    private void Report(TriggerTerms terms)
    {
        IEnumerable<PendingSet> all = _pending?.All ?? [];
        PendingSet[] held =
        [
            .. all.Where(one => one.Fault is not null || (one.Missing is not null
                && time.GetElapsedTime(one.Since).TotalMicroseconds >= terms.Sets?.IncompleteMicros)),
        ];
        Backlog = new Backlog(
            all.Count(one => one.IsUsable) + (_pending?.Overflow ?? 0),
            [.. held.Where(one => one.Fault is not null).Select(one => one.Set with { Fault = one.Fault })],
            [.. held.Where(one => one.Fault is null).Select(one => one.Set with { Missing = one.Missing })]);

        // A set that is still being written would be logged for each of its versions.
        foreach (PendingSet one in held.Where(
            one => !one.IsLogged && time.GetElapsedTime(one.Since).TotalMicroseconds >= terms.SettleMicros))
        {
            one.IsLogged = true;
            onHeld(one.Set.Key, one.Fault ?? one.Missing!);
        }
    }

    // The log says which files fired. If the journal misses more than the last firing, as on a new host, the files up
    // to the log's cursor count as done. For a new trigger those are the files from before it was added.
    private FiredFiles CatchUp(TriggerRecord trigger, CancellationToken cancellationToken)
    {
        _fired ??= new FiredFiles(journal, trigger.Fired);
        if (_fired.Covered < Math.Max(0, trigger.Fired - 1))
        {
            List<ulong> done = MarksOf(file => !file.IsAfter(trigger.Cursor), cancellationToken);
            _fired.Add(trigger.Fired, [.. done, .. trigger.LastMarks, CoversSubfolders]);
        }
        else if (_fired.Covered < trigger.Fired)
        {
            _fired.Add(trigger.Fired, trigger.LastMarks);
        }

        // Release 0.2.0 did not look into a folder whose own name matches, so its journals lack the old files there.
        if (!_fired.Contains(CoversSubfolders) && !trigger.Terms.TakesExisting
            && trigger.Terms.Pattern.Contains("**", StringComparison.Ordinal))
        {
            OutputGlob glob = new(trigger.Terms.Pattern);
            bool IsOld(TriggerFile file) => file.ChangedNanos / 1000 < trigger.Origin.Micros
                && Path.GetDirectoryName(file.Path) is { Length: > 0 } parent && glob.Covers(parent);
            _fired.Add(trigger.Fired, [.. MarksOf(IsOld, cancellationToken), CoversSubfolders]);
        }

        return _fired;
    }

    private List<ulong> MarksOf(Func<TriggerFile, bool> isDone, CancellationToken cancellationToken)
    {
        List<ulong> marks = [];
        foreach (DataSet? set in _finder!.List())
        {
            cancellationToken.ThrowIfCancellationRequested();
            marks.AddRange((set?.Files ?? []).Where(isDone).SelectMany(file => file.GetMarks()));
        }

        return marks;
    }
}
