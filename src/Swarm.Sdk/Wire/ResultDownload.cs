using System.Collections.Concurrent;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Fetches the results of a campaign into their places in a folder.</summary>
/// <param name="client">The client.</param>
/// <param name="folder">The folder.</param>
/// <param name="warn">Receives the warnings about files of other runs.</param>
internal sealed class ResultDownload(SwarmClient client, string folder, Action<IEnumerable<string>> warn)
{
    private const int MaxDownloads = 4;
    private const int MaxNamed = 5;

    // A listing looks at every activity, so it may take only a small share of the agent's time.
    private const int PausePerListing = 20;

    private static readonly TimeSpan s_minPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<int, IReadOnlyList<string>> _written = [];
    private readonly ConcurrentDictionary<int, string> _missing = [];
    private readonly ConcurrentDictionary<int, string> _unwritten = [];
    private readonly ConcurrentDictionary<string, OutputFile> _onDisk = [];
    private readonly ConcurrentQueue<string> _emptyFolders = [];
    private readonly ConcurrentQueue<string> _withoutLogs = [];
    private ResultClaims _claims = new();
    private StaleResults? _stale;
    private InputGuard _guard = null!;
    private ResultFolder _files = null!;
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
        TimeProvider time = client.Connection.Time;
        HashSet<(int Index, int Attempt)> seen = [];
        (long change, TimeSpan pause) = (0, s_minPause);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(pause, time, ended).ConfigureAwait(false);
                CampaignSummary now = await client.SummaryOfAsync(campaign, ended).ConfigureAwait(false);
                if (now.LastChange == change || now.Completed == 0)
                {
                    continue;
                }

                long began = time.GetTimestamp();
                List<ActivitySummary> listed = await ListAsync(campaign, OutputScope.Final, cancellationToken)
                    .Where(activity => !seen.Contains((activity.Index, activity.Attempt)))
                    .ToListAsync(cancellationToken).ConfigureAwait(false);
                pause = s_minPause + (time.GetElapsedTime(began) * PausePerListing);
                await SaveAllAsync(now, listed.ToAsyncEnumerable(), cancellationToken).ConfigureAwait(false);
                seen.UnionWith(listed.Select(activity => (activity.Index, activity.Attempt)));
                change = now.LastChange;
            }
            catch (SwarmException)
            {
                // The agent may be back after the next pause.
            }
            catch (Exception end) when (end is IOException or UnauthorizedAccessException or OperationCanceledException)
            {
                return;
            }
        }
    }

    /// <summary>See <see cref="SwarmClient.SaveResultsAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveAsync(
        string campaign, OutputScope scope, CancellationToken cancellationToken)
    {
        CampaignSummary summary = await client.SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false);
        _isLastPass = true;
        _written.Clear();
        _missing.Clear();
        _unwritten.Clear();
        _claims = new ResultClaims();
        _emptyFolders.Clear();
        IAsyncEnumerable<ActivitySummary> activities = ListAsync(summary.Id, scope, cancellationToken);
        if (scope == OutputScope.Final && summary.Failed > 0)
        {
            ActivityFilter failed = new() { States = [ActivityState.Failed], WithPlaces = true };
            activities = activities.Concat(
                client.ListActivitiesAsync(summary.Id, failed, cancellationToken).Where(FailureLogs.MayExistFor));
        }

        StaleResults stale = await SaveAllAsync(summary, activities, cancellationToken).ConfigureAwait(false);

        // An activity may have run again since its results were saved.
        await stale.OutdateAsync(_onDisk.Values, cancellationToken).ConfigureAwait(false);
        if (scope == OutputScope.Final)
        {
            // A result that cannot be fetched now has not become outdated by that.
            DispatchRecord record = DispatchRecord.Read(summary.Id);
            await stale.OutdateAsync(_missing.IsEmpty ? record.SavedFiles : [], cancellationToken)
                .ConfigureAwait(false);
            await stale.OutdateUnfinishedAsync(client, record, cancellationToken).ConfigureAwait(false);
            if (record.IsPipeline && summary.State != ActivityState.Completed)
            {
                DispatchRecord.AddSaved(summary.Id, _onDisk.Values);
            }
        }

        warn([.. await stale.FinishAsync(_claims.Paths, cancellationToken).ConfigureAwait(false), .. _guard.Warnings]);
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

        RequireComplete(summary.Id);
        _guard.RequireAllSaved();
        return [.. _written.OrderBy(one => one.Key).SelectMany(one => one.Value)];
    }

    private IAsyncEnumerable<ActivitySummary> ListAsync(
        string campaign, OutputScope scope, CancellationToken cancellationToken) =>
        client.ListActivitiesAsync(campaign, new ActivityFilter { Outputs = scope }, cancellationToken);

    private void RequireComplete(string campaign)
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
            throw new SwarmException(
                ErrorCode.InputMissing,
                $"The outputs of {_missing.Count} of {_missing.Count + _written.Count} activities are not available"
                + (_written.IsEmpty ? "" : $"; the others were saved in '{folder}'")
                + ". Start the agents that hold them and fetch again, or "
                + "remake them with 'swarm campaign retry'.\n  "
                + string.Join("\n  ", _missing.OrderBy(one => one.Key).Take(MaxNamed).Select(one => one.Value)));
        }

        _claims.RequireNoClash();
    }

    private async Task<StaleResults> SaveAllAsync(
        CampaignSummary campaign, IAsyncEnumerable<ActivitySummary> activities, CancellationToken cancellationToken)
    {
        StaleResults stale = _stale ??= await OpenAsync(campaign, cancellationToken).ConfigureAwait(false);
        await Parallel.ForEachAsync(
            activities,
            new ParallelOptions { MaxDegreeOfParallelism = MaxDownloads, CancellationToken = cancellationToken },
            (activity, token) => FailureLogs.MayExistFor(activity)
                ? SaveLogsAsync(campaign.Id, activity, stale, token)
                : SaveOneAsync(campaign.Id, activity, stale, token)).ConfigureAwait(false);
        return stale;
    }

    private async Task<StaleResults> OpenAsync(CampaignSummary campaign, CancellationToken cancellationToken)
    {
        List<RunResults?> runs = [];
        _files = new ResultFolder(folder, campaign.Id);
        if (_files.HadFiles)
        {
            foreach (CampaignSummary run
                in await EarlierRuns.OfAsync(client, campaign, cancellationToken).ConfigureAwait(false))
            {
                runs.Add(await RunResults.ReadAsync(client, run, cancellationToken).ConfigureAwait(false));
            }
        }

        DispatchRecord record = DispatchRecord.Read(campaign.Id);
        if (record.StartedIn.Length > 0 && !DispatchRecord.IsOfThisFolder(campaign.Id)
            && runs.Find(run => run is not null && DispatchRecord.IsOfThisFolder(run.Summary.Id)) is { } here)
        {
            warn(
            [
                $"this run was started in '{Printable.Of(record.StartedIn, 300)}'; the last one from this folder is "
                    + here.Summary.Id,
            ]);
        }

        _guard = new InputGuard(record, _files);
        return new StaleResults(_files, campaign, runs, MustStay);
    }

    private bool MustStay(string path) => _claims.Contains(path) || _guard.IsInput(_files.PathOf(path));

    private async ValueTask SaveOneAsync(
        string campaign, ActivitySummary activity, StaleResults stale, CancellationToken cancellationToken)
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
            Download download = new(client, $"{campaign}/@{activity.Index}") { Guard = _guard };
            DataPlaces outputs = await download.LocateAsync(cancellationToken).ConfigureAwait(false);
            DataPlaces results = _claims.Claim(activity.Name, PlacedResults.Of(activity, outputs));
            DataPlaces wanted = results with { Files = [.. results.Files.Where(IsWanted)] };
            if (hadFiles)
            {
                // An earlier run's results stay whole unless they can be replaced.
                await download.RequireAllAsync(wanted, cancellationToken).ConfigureAwait(false);
            }

            IEnumerable<string> roots = activity.Layout.RootsOf(
                activity.Name, outputs.Files.Select(file => file.Path).Concat(outputs.EmptyDirectories));
            await stale.ClearAsync(activity.Name, roots, cancellationToken).ConfigureAwait(false);
            wanted = await MakeRoomAsync(activity, wanted, stale, cancellationToken).ConfigureAwait(false);
            await download.SaveAllAsync(wanted, folder, cancellationToken).ConfigureAwait(false);
            foreach (OutputFile file in wanted.Files)
            {
                _onDisk[file.Path] = file;
            }

            foreach (string empty in wanted.EmptyDirectories)
            {
                _emptyFolders.Enqueue(empty);
            }

            _written[activity.Index] =
                [.. results.Files.Select(file => Path.GetFullPath(Path.Combine(folder, file.Path)))];
        }
        catch (SwarmException lost) when (lost.Code is ErrorCode.InputMissing or ErrorCode.PeerUnreachable)
        {
            stale.Keep(activity.Name);
            _missing[activity.Index] = $"'{Printable.Of(activity.Name, 60)}' on {activity.Agent}: {lost.Message}"
                + (hadFiles ? "; its folder still holds what was saved earlier" : "");
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            stale.Keep(activity.Name);
            _lastRefusal = refused;
            _unwritten[activity.Index] = $"'{Printable.Of(activity.Name, 60)}': {refused.Message}";
        }
    }

    private async ValueTask SaveLogsAsync(
        string campaign, ActivitySummary activity, StaleResults stale, CancellationToken cancellationToken)
    {
        FailureLogs logs =
            await FailureLogs.ReadAsync(client, campaign, activity, cancellationToken).ConfigureAwait(false);
        if (logs.AreUnavailable && activity.Agent.Length > 0)
        {
            _withoutLogs.Enqueue(activity.Name);
        }

        DataPlaces results = _claims.Claim(activity.Name, PlacedResults.Of(activity, logs.Files));
        results = await MakeRoomAsync(activity, results, stale, cancellationToken).ConfigureAwait(false);
        _written[activity.Index] = await new Download(client, campaign) { Guard = _guard, Contents = logs.Contents }
            .SaveAllAsync(results, folder, cancellationToken).ConfigureAwait(false);
    }

    // Returns the results that have room.
    private async Task<DataPlaces> MakeRoomAsync(
        ActivitySummary activity, DataPlaces wanted, StaleResults stale, CancellationToken cancellationToken)
    {
        foreach (string above in wanted.Files.SelectMany(file => RefPath.WithFolders(file.Path).Skip(1))
            .Union(wanted.EmptyDirectories.SelectMany(RefPath.WithFolders))
            .Where(path => File.Exists(_files.PathOf(path)) && !MustStay(path)))
        {
            await stale.MakeRoomAsync(above, [], cancellationToken).ConfigureAwait(false);
        }

        foreach (OutputFile file in wanted.Files)
        {
            _files.RemoveIfEmpty(file.Path);

            // In an activity's own folder, release 0.2.0 replaces any file of the same name.
            if (activity.Layout.Saved.Any(saved => RefPath.IsWithin(file.Path, saved.Path))
                && File.Exists(_files.PathOf(file.Path)) && !_guard.IsInput(_files.PathOf(file.Path)))
            {
                OutputFile[] known = [file, _onDisk.GetValueOrDefault(file.Path) ?? file];
                await stale.MakeRoomAsync(file.Path, known, cancellationToken).ConfigureAwait(false);
            }
        }

        return wanted with { Files = [.. wanted.Files.Where(file => HasRoom(activity.Name, file.Path))] };
    }

    private bool HasRoom(string activity, string path)
    {
        if (RefPath.WithFolders(path).Skip(1).FirstOrDefault(above => File.Exists(_files.PathOf(above))) is { } file)
        {
            return _claims.Refuse(activity, path, $"the file '{Printable.Of(file)}' is in its way");
        }

        return new DirectoryInfo(_files.PathOf(path)) is not { Exists: true, LinkTarget: null }
            || _claims.Refuse(activity, path, "a folder with other files is in its way");
    }

    // While the campaign runs, other activities may still read an input.
    private bool IsWanted(OutputFile file) =>
        !IsOnDisk(file) && (_isLastPass || !_guard.IsInput(_files.PathOf(file.Path)));

    private bool IsOnDisk(OutputFile file) =>
        _onDisk.GetValueOrDefault(file.Path) == file && File.Exists(Path.Combine(folder, file.Path));
}
