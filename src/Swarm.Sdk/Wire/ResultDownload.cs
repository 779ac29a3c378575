using System.Collections.Concurrent;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Fetches the results of a campaign into their places in a folder.</summary>
/// <param name="client">The client.</param>
/// <param name="folder">The folder.</param>
/// <param name="warn">Receives the warnings about files of other runs.</param>
internal sealed class ResultDownload(SwarmClient client, string folder, Action<IEnumerable<string>> warn)
{
    private const int MaxNamed = 5;

    private static readonly TimeSpan s_retryPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<int, IReadOnlyList<string>> _written = [];
    private readonly ConcurrentDictionary<int, string> _missing = [];
    private readonly ConcurrentDictionary<int, string> _unwritten = [];
    private readonly ConcurrentQueue<string> _emptyFolders = [];
    private readonly ConcurrentQueue<string> _withoutLogs = [];
    private ResultClaims _claims = new();
    private CampaignSummary? _run;
    private FolderUpdate _update = null!;
    private InputGuard _guard = null!;
    private ResultFolder _files = null!;
    private ProjectResults _projects = null!;
    private ResultOrder _order = null!;
    private bool _isLastPass;
    private Exception? _lastRefusal;

    /// <summary>
    /// Saves results while their campaign runs, until it is stopped or cannot write. <see cref="SaveAsync"/> saves
    /// the rest, and reports what cannot be saved.
    /// </summary>
    /// <param name="campaign">The campaign's id.</param>
    /// <param name="ended">Ends it after the downloads that have begun, which would otherwise start again.</param>
    /// <param name="cancellationToken">Ends those downloads too. Neither token causes an exception.</param>
    internal async Task FollowAsync(string campaign, CancellationToken ended, CancellationToken cancellationToken)
    {
        HashSet<(int Index, int Attempt)> seen = [];
        _order = new ResultOrder(client, campaign);
        try
        {
            await foreach (IReadOnlyList<int> completed
                in CompletedActivities.ReadAsync(client.Connection, campaign, ended).ConfigureAwait(false))
            {
                while (!await TrySaveAsync(completed).ConfigureAwait(false))
                {
                    await Task.Delay(s_retryPause, client.Connection.Time, ended).ConfigureAwait(false);
                }
            }
        }
        catch (Exception end) when (end is IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            // The last pass saves the rest.
        }

        async Task<bool> TrySaveAsync(IReadOnlyList<int> completed)
        {
            using IDisposable? turn = await TakeTurnAsync(ended).ConfigureAwait(false);
            try
            {
                List<ActivitySummary> listed = await client
                    .ListActivitiesAsync(campaign, new() { Outputs = OutputScope.Final, Indexes = completed }, ended)
                    .Where(activity => !seen.Contains((activity.Index, activity.Attempt)))
                    .ToListAsync(ended).ConfigureAwait(false);
                if (listed.Count > 0)
                {
                    CampaignSummary run = _run ?? await client.SummaryOfAsync(campaign, ended).ConfigureAwait(false);
                    await SaveAllAsync(run, listed, cancellationToken).ConfigureAwait(false);
                    seen.UnionWith(listed.Select(activity => (activity.Index, activity.Attempt)));
                }

                return true;
            }
            catch (SwarmException)
            {
                // The agent may be back after a pause.
                return false;
            }
        }
    }

    /// <summary>See <see cref="SwarmClient.SaveResultsAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveAsync(
        string campaign, OutputScope scope, CancellationToken cancellationToken)
    {
        try
        {
            using IDisposable? turn = await TakeTurnAsync(cancellationToken).ConfigureAwait(false);
            return await SaveRestAsync(campaign, scope, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Abandon();
            throw;
        }
    }

    /// <summary>Warns of the state in which an unfinished download leaves the folder.</summary>
    internal void Abandon() => warn(_run is null ? [] : _update.Abandon());

    private Task<IDisposable?> TakeTurnAsync(CancellationToken cancellationToken) =>
        FolderTurn.TakeAsync(folder, warn, client.Connection.Time, cancellationToken);

    private async Task<IReadOnlyList<string>> SaveRestAsync(
        string campaign, OutputScope scope, CancellationToken cancellationToken)
    {
        CampaignSummary summary = await client.SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false);
        _isLastPass = true;
        _written.Clear();
        _missing.Clear();
        _unwritten.Clear();
        _claims = new ResultClaims();
        _emptyFolders.Clear();
        _order = new ResultOrder(client, summary.Id);
        IAsyncEnumerable<ActivitySummary> activities =
            client.ListActivitiesAsync(summary.Id, new ActivityFilter { Outputs = scope }, cancellationToken);
        if (scope == OutputScope.Final && summary.Failed > 0)
        {
            ActivityFilter failed = new() { States = [ActivityState.Failed], WithPlaces = true };
            activities = activities.Concat(
                client.ListActivitiesAsync(summary.Id, failed, cancellationToken).Where(FailureLogs.MayExistFor));
        }

        // Another run may have replaced what was saved while the campaign ran.
        await (_run is null ? Task.CompletedTask : _update.Record.ReadAsync(cancellationToken)).ConfigureAwait(false);
        List<ActivitySummary> listed = await activities.ToListAsync(cancellationToken).ConfigureAwait(false);
        await SaveAllAsync(summary, listed, cancellationToken).ConfigureAwait(false);
        HashSet<string> valid = await SettleOthersAsync(summary, scope, cancellationToken).ConfigureAwait(false);
        IEnumerable<string> warnings = await _update.FinishAsync(Belongs, cancellationToken).ConfigureAwait(false);
        warn([.. warnings, .. _guard.Warnings]);
        warn(_withoutLogs.IsEmpty ? [] :
        [
            "the logs of these failed activities were not saved, because their agents do not answer: "
                + EarlierRuns.Named([.. _withoutLogs.Order(StringComparer.Ordinal)]),
        ]);

        // An empty folder that is a result may have been removed with the outdated files in it.
        foreach (string empty in _emptyFolders)
        {
            Directory.CreateDirectory(_files.PathOf(empty));
        }

        await RequireCompleteAsync(summary.Id, cancellationToken).ConfigureAwait(false);
        _guard.RequireAllSaved();
        return [.. _written.OrderBy(one => one.Key).SelectMany(one => one.Value)];

        // Where a result could not be saved, that of another run remains. An equal file is a result of both.
        bool Belongs(string path) => valid.Contains(path) || _guard.IsInput(_files.PathOf(path))
            || (_claims.Contains(path)
                && (_update.Record.Find(path)?.IsOf(summary) != false || _update.HasContentAt(path)));
    }

    private async Task RequireCompleteAsync(string campaign, CancellationToken cancellationToken)
    {
        if (!_unwritten.IsEmpty)
        {
            throw new IOException(
                $"The results of {_unwritten.Count + _missing.Count} activities could not be saved"
                + (_written.IsEmpty ? "" : $"; the others are in '{folder}'")
                + $". Correct that, and run 'swarm data get {campaign} DIR'.\n  "
                + string.Join("\n  ", _unwritten.Concat(_missing).Take(MaxNamed).Select(one => one.Value)),
                _lastRefusal);
        }

        if (!_missing.IsEmpty)
        {
            string why = await client.Copies
                .ExplainMissingAsync(campaign, _missing.Keys.Select(index => $"@{index}"), cancellationToken)
                .ConfigureAwait(false);
            throw new SwarmException(
                ErrorCode.InputMissing,
                $"The outputs of {_missing.Count} of {_missing.Count + _written.Count} activities are not available"
                + (_written.IsEmpty ? "" : $"; the others were saved in '{folder}'")
                + $". {why}\n  "
                + string.Join("\n  ", _missing.OrderBy(one => one.Key).Take(MaxNamed).Select(one => one.Value)));
        }

        _claims.RequireNoClash();
    }

    // Sets aside or names the recorded files that this download has not saved. Returns those that need no warning.
    private async Task<HashSet<string>> SettleOthersAsync(
        CampaignSummary campaign, OutputScope scope, CancellationToken cancellationToken)
    {
        HashSet<string> valid = [];
        SavedResult[] others =
            [.. _update.Record.Files.Where(file => !MustStay(file.Path) && File.Exists(_files.PathOf(file.Path)))];
        _update.Name(others.Select(file => file.Path));
        if ((others.Length == 0 && !_update.IsUnrecorded)
            || await RunResults.ReadAsync(client, campaign, cancellationToken).ConfigureAwait(false) is not { } now)
        {
            return valid;
        }

        // An older release may have saved what a retry has withdrawn, such as the file of a failure hook.
        _update.Name(now.Activities.Where(one => _update.IsUnrecorded && one.Attempt > 1).Where(RunComparison.HasFailed)
            .SelectMany(one => one.Layout.Saved.Select(saved => saved.Path).Append(one.Name))
            .SelectMany(_files.FilesAt));
        StaleResults stale = new(client, now, DispatchRecord.Read(campaign.Id));
        HashSet<SavedResult> savedEarly = [.. _update.Saved];
        foreach (SavedResult file in others)
        {
            // An activity that cannot be saved keeps its earlier files, which are all named.
            if (now.Find(file.Activity)?.Index is { } index
                && (_missing.ContainsKey(index) || _unwritten.ContainsKey(index)))
            {
                continue;
            }

            ResultStanding standing = savedEarly.Contains(file) ? ResultStanding.Outdated
                : await stale.JudgeAsync(file, cancellationToken).ConfigureAwait(false);
            if (standing == ResultStanding.Outdated && scope == OutputScope.Final)
            {
                await _update.OutdateAsync(file.Path, cancellationToken).ConfigureAwait(false);
            }
            else if (standing == ResultStanding.Valid)
            {
                valid.Add(file.Path);
            }
        }

        return valid;
    }

    private async Task SaveAllAsync(
        CampaignSummary campaign, List<ActivitySummary> activities, CancellationToken cancellationToken)
    {
        if (_run is null)
        {
            await OpenAsync(campaign, cancellationToken).ConfigureAwait(false);
            _run = campaign;
        }
        else if (campaign.Program != ProgramState.None)
        {
            DispatchRecord record = DispatchRecord.Read(campaign.Id);
            _guard.Update(record);
            _projects = new ProjectResults(record, folder);
        }

        await _order.PrepareAsync(activities, cancellationToken).ConfigureAwait(false);
        try
        {
            await Parallel.ForEachAsync(
                activities.Select(_projects.Place),
                FetchSlots.ForActivities(client.Connection, cancellationToken),
                (activity, token) => FailureLogs.MayExistFor(activity)
                    ? SaveLogsAsync(campaign.Id, activity, token)
                    : SaveOneAsync(campaign.Id, activity, token)).ConfigureAwait(false);
        }
        finally
        {
            _order.Apply();
        }
    }

    private async Task OpenAsync(CampaignSummary campaign, CancellationToken cancellationToken)
    {
        DispatchRecord record = DispatchRecord.Read(campaign.Id);
        _files = new ResultFolder(folder, campaign.Id);
        _guard = new InputGuard(record, _files);
        _projects = new ProjectResults(record, folder);
        _update = new FolderUpdate(client, _files, _guard, campaign);
        await _update.BeginAsync(cancellationToken).ConfigureAwait(false);
        if (_update.IsUnrecorded)
        {
            IReadOnlyList<SavedResult> found =
                await UnrecordedResults.FindAsync(client, campaign, _files, cancellationToken).ConfigureAwait(false);
            SavedResult[] added =
                [.. found.Where(file => _update.Record.Find(file.Path) is null && !MustStay(file.Path))];
            await _update.Record.AddAsync(added, cancellationToken).ConfigureAwait(false);
        }

        if (_files.HadFiles && record.StartedIn.Length > 0 && !DispatchRecord.IsOfThisFolder(campaign.Id)
            && (await EarlierRuns.OfAsync(client, campaign, cancellationToken).ConfigureAwait(false))
                .FirstOrDefault(run => DispatchRecord.IsOfThisFolder(run.Id)) is { } here)
        {
            warn(
            [
                $"this run was started in '{Printable.Of(record.StartedIn, 300)}'; the last one from this folder is "
                    + here.Id,
            ]);
        }
    }

    private bool MustStay(string path) => _claims.Contains(path) || _guard.IsInput(_files.PathOf(path));

    private async ValueTask SaveOneAsync(
        string campaign, ActivitySummary activity, CancellationToken cancellationToken)
    {
        // The name comes from the agent and must not lead out of the folder.
        if (!RefPath.IsPlain(activity.Name) || activity.Name.Contains('/'))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"The activity name '{Printable.Of(activity.Name, 60)}' cannot be a folder. Fetch it with "
                + $"'swarm data get {campaign}/@{activity.Index} DIR'.");
        }

        bool hadFiles = activity.Layout.Saved.Select(saved => saved.Path).Append(activity.Name)
            .Any(path => Path.Exists(Path.Combine(folder, path)));
        try
        {
            Download download = DownloadOf($"{campaign}/@{activity.Index}", activity, null, cancellationToken);
            DataPlaces outputs = await download.LocateAsync(cancellationToken).ConfigureAwait(false);
            DataPlaces results = _claims.Claim(activity.Name, PlacedResults.Of(activity, outputs));
            DataPlaces wanted = results with { Files = [.. results.Files.Where(IsWanted)] };
            if (hadFiles)
            {
                // An earlier run's results stay whole unless they can be replaced.
                await download.RequireAllAsync(wanted, cancellationToken).ConfigureAwait(false);
            }

            await ClearAsync(activity, outputs, cancellationToken).ConfigureAwait(false);
            wanted = await MakeRoomAsync(activity, wanted, cancellationToken).ConfigureAwait(false);
            await download.SaveAllAsync(wanted, folder, cancellationToken).ConfigureAwait(false);
            _update.Confirm(wanted.Files);
            _order.Add(
                activity.Index,
                results.Files.Where(file => _update.HasContentAt(file.Path))
                    .Select(file => (_files.PathOf(file.Path), file.WriteOrder)));
            foreach (string empty in wanted.EmptyDirectories)
            {
                _emptyFolders.Enqueue(empty);
            }

            _written[activity.Index] =
                [.. results.Files.Select(file => Path.GetFullPath(Path.Combine(folder, file.Path)))];
        }
        catch (SwarmException lost) when (Download.IsUnavailable(lost))
        {
            _missing[activity.Index] = $"'{Printable.Of(activity.Name, 60)}' on {activity.Agent}: {lost.Message}"
                + (hadFiles ? "; its folder still holds what was saved earlier" : "");
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            _lastRefusal = refused;
            _unwritten[activity.Index] = $"'{Printable.Of(activity.Name, 60)}': {refused.Message}";
        }
    }

    private async ValueTask SaveLogsAsync(
        string campaign, ActivitySummary activity, CancellationToken cancellationToken)
    {
        FailureLogs logs =
            await FailureLogs.ReadAsync(client, campaign, activity, cancellationToken).ConfigureAwait(false);
        if (logs.AreUnavailable && activity.Agent.Length > 0)
        {
            _withoutLogs.Enqueue(activity.Name);
        }

        DataPlaces results = _claims.Claim(activity.Name, PlacedResults.Of(activity, logs.Files));
        results = await MakeRoomAsync(activity, results, cancellationToken).ConfigureAwait(false);
        _written[activity.Index] = await DownloadOf(campaign, activity, logs.Contents, cancellationToken)
            .SaveAllAsync(results, folder, cancellationToken).ConfigureAwait(false);
    }

    private Download DownloadOf(
        string reference, ActivitySummary activity, IReadOnlyDictionary<Digest, byte[]>? contents,
        CancellationToken cancellationToken) => new(client, reference)
        {
            Contents = contents,
            MayWrite = (target, file) => _guard.MayWriteAsync(activity.Name, target, file, cancellationToken),
            IsPresent = file => _update.IsPresentAsync(file, cancellationToken),
            Admit = (made, kept) => _update.AdmitAsync(made, kept, activity.Name, activity.Attempt, cancellationToken),
        };

    // Sets aside what other runs and attempts saved in an activity's output folders.
    private async Task ClearAsync(ActivitySummary activity, DataPlaces outputs, CancellationToken cancellationToken)
    {
        IEnumerable<string> roots = activity.Layout
            .RootsOf(activity.Name, outputs.Files.Select(file => file.Path).Concat(outputs.EmptyDirectories))
            .Concat(_run!.ResumedFrom.Length > 0 ? [activity.Name] : []);
        foreach (string path in roots.SelectMany(_files.FilesAt).Distinct()
            .Where(path => !MustStay(path) && !IsOfThisRun(path)).ToArray())
        {
            await _update.OutdateAsync(path, cancellationToken).ConfigureAwait(false);
        }

        _update.Name(_files.FilesAt(activity.Name));

        bool IsOfThisRun(string path) => _update.Record.Find(path) is { } file && file.IsOf(_run!)
            && (file.Activity != activity.Name || file.Attempt == activity.Attempt);
    }

    // Returns the results that have room.
    private async Task<DataPlaces> MakeRoomAsync(
        ActivitySummary activity, DataPlaces wanted, CancellationToken cancellationToken)
    {
        foreach (string above in wanted.Files.SelectMany(file => RefPath.WithFolders(file.Path).Skip(1))
            .Union(wanted.EmptyDirectories.SelectMany(RefPath.WithFolders))
            .Where(path => File.Exists(_files.PathOf(path)) && !MustStay(path)))
        {
            await _update.OutdateAsync(above, cancellationToken).ConfigureAwait(false);
            _update.MoveOutOfTheWay(above);
        }

        foreach (OutputFile file in wanted.Files)
        {
            _files.RemoveIfEmpty(file.Path);
        }

        return wanted with { Files = [.. wanted.Files.Where(file => HasRoom(activity.Name, file.Path))] };
    }

    private bool HasRoom(string activity, string path)
    {
        if (RefPath.IsWithin(path, ResultRecord.FileName))
        {
            return _claims.Refuse(activity, path, "that is the folder's record of its results");
        }

        if (RefPath.WithFolders(path).Skip(1).FirstOrDefault(above => File.Exists(_files.PathOf(above))) is { } file)
        {
            return _claims.Refuse(activity, path, $"the file '{Printable.Of(file)}' is in its way");
        }

        return new DirectoryInfo(_files.PathOf(path)) is not { Exists: true, LinkTarget: null }
            || _claims.Refuse(activity, path, "a folder with other files is in its way");
    }

    // While the campaign runs, other activities may still read an input.
    private bool IsWanted(OutputFile file) =>
        !_update.HasSaved(file) && (_isLastPass || !_guard.IsInput(_files.PathOf(file.Path)));
}
