using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Keeps the files of other runs from passing for results of this one. It sets aside those that lie at this run's
/// places, and names the others, which may be the results of other parameters or samples.
/// </summary>
/// <param name="folder">The results folder.</param>
/// <param name="campaign">This run.</param>
/// <param name="runs">The other runs of the campaign, newest first; null for one that cannot be listed.</param>
/// <param name="mustStay">Whether a path has a result of this run or an input.</param>
internal sealed class StaleResults(
    ResultFolder folder, CampaignSummary campaign, IReadOnlyList<RunResults?> runs, Func<string, bool> mustStay)
{
    private readonly Lock _lock = new();
    private readonly SortedSet<string> _outdated = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _replaced = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _left = new(StringComparer.Ordinal);
    private readonly HashSet<string> _own = [];
    private readonly HashSet<string> _valid = [];

    private bool IsResume => campaign.ResumedFrom.Length > 0;

    /// <summary>The warning about files that are not results of this run, with a full list if they are many.</summary>
    internal static IEnumerable<string> WarningFor(ResultFolder folder, IReadOnlyCollection<string> others)
    {
        string? list = folder.List(others.Count > EarlierRuns.MaxNamed ? others : []);
        return others.Count == 0 ? [] :
        [
            $"'{folder.Root}' also holds what is not a result of this run: {EarlierRuns.Named(others)}"
                + (list is null ? "" : $"; '{list}' lists all"),
        ];
    }

    /// <summary>Sets aside what other runs saved in an activity's output folders, before those are saved.</summary>
    /// <param name="activity">The activity's name.</param>
    /// <param name="roots">The paths of its output files and folders.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    internal async Task ClearAsync(string activity, IEnumerable<string> roots, CancellationToken cancellationToken)
    {
        Keep(activity);
        foreach (string path in roots.Concat(IsResume ? [activity] : []).SelectMany(folder.FilesAt).Distinct()
            .Where(path => !mustStay(path)).ToArray())
        {
            if (await IsOfOtherRunAsync(path, cancellationToken).ConfigureAwait(false))
            {
                SetOutdatedAside(path);
            }
            else
            {
                Name([path]);
            }
        }

        Name(folder.FilesAt(activity));
    }

    /// <summary>Sets aside a file that is in the way of a result, unless a run saved it and it may go.</summary>
    /// <param name="path">The file's path.</param>
    /// <param name="known">The contents that this run saves there; none if it needs a folder there.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="IOException">It cannot be moved.</exception>
    internal async Task MakeRoomAsync(string path, OutputFile[] known, CancellationToken cancellationToken)
    {
        if (await FileContent.IsAsync(folder.PathOf(path), known, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        bool isSaved = await IsOfOtherRunAsync(path, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            if ((!isSaved || known.Length == 0) && File.Exists(folder.PathOf(path)))
            {
                folder.SetAside(path);
                (isSaved ? _outdated : _replaced).Add(path);
            }
        }
    }

    /// <summary>Notes that an activity has results in this run, so that its folder is not another run's.</summary>
    internal void Keep(string activity)
    {
        lock (_lock)
        {
            _own.Add(activity);
        }
    }

    /// <summary>Sets these files aside if they are unchanged, and names the others.</summary>
    internal async Task OutdateAsync(IEnumerable<OutputFile> files, CancellationToken cancellationToken)
    {
        foreach (OutputFile file in files.Where(file => !mustStay(file.Path)))
        {
            if (await FileContent.IsAsync(folder.PathOf(file.Path), [file], cancellationToken).ConfigureAwait(false))
            {
                SetOutdatedAside(file.Path);
            }

            Name([file.Path]);
        }
    }

    /// <summary>
    /// Sets aside the earlier results of what has failed in this run, or did not run and has other inputs now.
    /// </summary>
    /// <param name="client">The client.</param>
    /// <param name="record">The record of this run.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    internal async Task OutdateUnfinishedAsync(
        SwarmClient client, DispatchRecord record, CancellationToken cancellationToken)
    {
        RunResults[] earlier = [.. runs.OfType<RunResults>().Where(run => run.Summary.Submitted < campaign.Submitted)];
        if (!folder.HadFiles
            || await RunResults.ReadAsync(client, campaign, cancellationToken).ConfigureAwait(false) is not { } now)
        {
            return;
        }

        OutdateRetried(now);

        HashSet<string> leftOut = [.. record.LeftOut];
        PendingPlaces places = new(record.PendingPlaces);
        foreach (RunResults run in earlier)
        {
            RunComparison comparison = new(now, run, leftOut);
            await OutdateAsync(
                DispatchRecord.Read(run.Summary.Id).SavedFiles.Where(
                    file => run.SaversOf(file.Path).Any(then => comparison.IsVacant(then, file.Path))),
                cancellationToken).ConfigureAwait(false);
            await OutdateNowReadAsync(now, run, cancellationToken).ConfigureAwait(false);
            foreach (ActivitySummary then in run.Activities
                .Where(one => now.Find(one.Name) is not { State: ActivityState.Completed })
                .Where(one => one.Layout.Saved.Any(IsPresent) || Directory.Exists(folder.PathOf(one.Name))))
            {
                OutputFile[] files =
                [
                    .. (await run.FilesOfAsync(then, cancellationToken).ConfigureAwait(false))
                        .Where(same => !_valid.Contains(same.Key)).SelectMany(same => same),
                ];
                if (!comparison.IsPending(then))
                {
                    await OutdateAsync(files.Where(file => comparison.IsVacant(then, file.Path)), cancellationToken)
                        .ConfigureAwait(false);
                }
                else if (!await comparison.HasOtherInputsAsync(then, cancellationToken).ConfigureAwait(false))
                {
                    await AcceptAsync(files, cancellationToken).ConfigureAwait(false);
                }
                else if (IsResume && (run.HasPlaces || leftOut.Count > 0))
                {
                    // Files at other places are the results of other parameters.
                    await OutdateAsync(
                        files.Where(file => places.Contains(file.Path) || RefPath.IsWithin(file.Path, then.Name)),
                        cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    /// <summary>Deals with the rest of what other runs saved, once this run's results are there.</summary>
    /// <param name="saved">The paths of this run's results.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <returns>The warnings about what was set aside and what was left.</returns>
    internal async Task<IEnumerable<string>> FinishAsync(IEnumerable<string> saved, CancellationToken cancellationToken)
    {
        foreach (RunResults run in runs.OfType<RunResults>())
        {
            foreach (ActivitySummary then in run.Activities.Where(one => one.Layout.Saved.Any(IsPresent)))
            {
                Name((await run.FilesOfAsync(then, cancellationToken).ConfigureAwait(false)).Select(file => file.Key));
            }
        }

        foreach (string path in _outdated)
        {
            folder.Prune(path);
        }

        _left.RemoveWhere(path => _valid.Contains(path) || mustStay(path) || !Path.Exists(folder.PathOf(path)));
        _left.UnionWith(
            OtherFolders([.. _own, .. saved.Concat(_left).Concat(_valid).Select(ResultLayout.FirstSegmentOf)]));
        return
        [
            .. Moved(_outdated, "outdated result(s)"),
            .. Moved(_replaced, "file(s) that were in the way of a result"),
            .. WarningFor(folder, _left),
        ];
    }

    // The outputs of the last step of --until were results only because their readers were left out.
    private async Task OutdateNowReadAsync(RunResults now, RunResults run, CancellationToken cancellationToken)
    {
        foreach (ActivitySummary then in run.Activities
            .Where(one => IsResume && now.HasPlaces && !_own.Contains(one.Name))
            .Where(one => now.Find(one.Name) is { State: ActivityState.Completed })
            .Where(one => Directory.Exists(folder.PathOf(one.Name))))
        {
            DataPlaces outputs = await run.OutputsAsync(then, cancellationToken).ConfigureAwait(false);
            await OutdateAsync(
                PlacedResults.Of(then, outputs).Files.Where(file => RefPath.IsWithin(file.Path, then.Name)),
                cancellationToken).ConfigureAwait(false);
        }
    }

    // A retry replaces an activity's outputs, and this machine may have no record of what it saved before, such as the
    // file of a failure hook which has now been skipped. A folder may also hold other files, so it is only named.
    private void OutdateRetried(RunResults now)
    {
        ActivitySummary[] retried =
            [.. now.Activities.Where(one => one is { Attempt: > 1, State: not ActivityState.Completed })
                .Where(one => one.State.IsFinal())];
        Name(retried.SelectMany(one => folder.FilesAt(one.Name)));
        foreach (string place in retried.SelectMany(one => one.Layout.Saved).Where(IsPresent).Select(one => one.Path))
        {
            if (File.Exists(folder.PathOf(place)))
            {
                SetOutdatedAside(place);
            }

            Name(folder.FilesAt(place));
        }
    }

    private async Task AcceptAsync(OutputFile[] files, CancellationToken cancellationToken)
    {
        foreach (OutputFile file in files)
        {
            if (await FileContent.IsAsync(folder.PathOf(file.Path), [file], cancellationToken).ConfigureAwait(false))
            {
                _valid.Add(file.Path);
            }
        }
    }

    private bool IsPresent(SavedOutput place) => Path.Exists(folder.PathOf(place.Path)) && !mustStay(place.Path);

    private IEnumerable<string> Moved(SortedSet<string> paths, string what) =>
        paths.Count == 0 ? [] : [$"moved {paths.Count} {what} to '{folder.Aside}': {EarlierRuns.Named(paths)}"];

    // Without its activities, any folder may be a run's.
    private string[] OtherFolders(string[] known) => runs.Count == 0 ? [] :
    [
        .. new DirectoryInfo(folder.Root).EnumerateDirectories().Select(one => one.Name)
            .Except([.. known, ResultFolder.Old])
            .Where(name => runs.Any(run => run is null || run.Find(name) is { State: ActivityState.Completed }))
            .Select(name => $"{name}/"),
    ];

    private async Task<bool> IsOfOtherRunAsync(string path, CancellationToken cancellationToken)
    {
        HashSet<Digest> tried = [];
        foreach (RunResults run in runs.OfType<RunResults>())
        {
            foreach (ActivitySummary saver in run.SaversOf(path))
            {
                ILookup<string, OutputFile> files =
                    await run.FilesOfAsync(saver, cancellationToken).ConfigureAwait(false);
                OutputFile[] untried = [.. files[path].Where(file => tried.Add(file.Digest))];
                if (await FileContent.IsAsync(folder.PathOf(path), untried, cancellationToken).ConfigureAwait(false))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private void Name(IEnumerable<string> paths)
    {
        lock (_lock)
        {
            _left.UnionWith(paths);
        }
    }

    private void SetOutdatedAside(string path)
    {
        try
        {
            lock (_lock)
            {
                folder.SetAside(path);
                _outdated.Add(path);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            Name([path]);
        }
    }
}
