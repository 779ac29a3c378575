using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Fetches all outputs of a campaign that are not intermediate into one folder. If two activities have different files
/// of one name, the outputs of the later one go into a folder of its own.
/// </summary>
/// <param name="client">The client.</param>
/// <param name="campaign">The campaign's id.</param>
/// <param name="folder">The folder.</param>
internal sealed class FlatDownload(SwarmClient client, string campaign, string folder)
{
    private const int MaxDownloads = 4;
    private const int MaxNamed = 5;

    private readonly Lock _lock = new();
    private readonly InputGuard _guard = new(DispatchRecord.Read(campaign), new ResultFolder(folder, campaign));
    private readonly Dictionary<string, (string Activity, Digest Digest)> _claims = [];
    private readonly Dictionary<string, IReadOnlyList<string>> _saved = [];
    private readonly SortedDictionary<string, string> _missing = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _moved = new(StringComparer.Ordinal);
    private IEnumerable<string> _stale = [];

    /// <summary>Warnings if outputs were put into folders of their own, or lie beside those of another run.</summary>
    internal IEnumerable<string> Warnings => _moved.Count == 0 ? _stale :
    [
        .. _stale,
        $"activities wrote different files of one name, so the outputs of {_moved.Count} of them are in a folder of "
            + $"their own, such as '{Path.Combine(folder, _moved.Min!)}'",
    ];

    /// <summary>
    /// Saves outputs as soon as they exist, so that the later loss of an agent does not lose them. It ends with the
    /// campaign, or at the first failure; <see cref="FinishAsync"/> tries again and reports it.
    /// </summary>
    /// <param name="submitted">The campaign as it was submitted.</param>
    /// <param name="cancellationToken">Ends it without an exception.</param>
    internal async Task FollowAsync(CampaignGraph submitted, CancellationToken cancellationToken)
    {
        try
        {
            await SaveAllAsync(
                client.WatchAsync(campaign, 0, cancellationToken)
                    .Where(change => change is { State: ActivityState.Completed, Activity: not null })
                    .Where((change, token) => HasResultsAsync(change.Activity!, submitted, token))
                    .Select(change => (change.Activity!, change.Activity!)),
                cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException
            or OperationCanceledException)
        {
            // The campaign goes on without it.
        }
    }

    /// <summary>Saves the outputs that have not been saved yet.</summary>
    /// <returns>The full paths of all saved files.</returns>
    /// <exception cref="SwarmException">No agent has the outputs of some activity; the others were saved.</exception>
    internal async Task<IReadOnlyList<string>> FinishAsync(CancellationToken cancellationToken)
    {
        _missing.Clear();
        await SaveAllAsync(
            client.ListActivitiesAsync(campaign, new ActivityFilter { Outputs = OutputScope.All }, cancellationToken)
                .Where(activity => !IsSaved(activity.Name)).Select(activity => (activity.Name, $"@{activity.Index}")),
            cancellationToken).ConfigureAwait(false);
        string[] saved = [.. _saved.Values.SelectMany(files => files).Distinct().Order(StringComparer.Ordinal)];
        CampaignSummary summary = await client.SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false);
        CampaignSummary[] runs = await EarlierRuns.OfAsync(client, summary, cancellationToken).ConfigureAwait(false);
        ResultFolder files = new(folder, campaign);
        HashSet<string> own = [.. saved];
        IEnumerable<string> others = runs.Length == 0 ? [] : files.FilesAt("")
            .Where(path => !own.Contains(files.PathOf(path)) && !_guard.IsInput(files.PathOf(path)));
        _stale = [.. StaleResults.WarningFor(files, [.. others.Order(StringComparer.Ordinal)]), .. _guard.Warnings];
        _guard.RequireAllSaved();
        return _missing.Count == 0
            ? saved
            : throw new SwarmException(
                ErrorCode.InputMissing,
                $"The outputs of {_missing.Count} activities are not available"
                + (saved.Length > 0 ? $"; the others were saved in '{folder}'" : "")
                + ". Start the agents that hold them and fetch again, or remake them with 'swarm campaign retry'.\n  "
                + string.Join(
                    "\n  ", _missing.Take(MaxNamed).Select(one => $"'{Printable.Of(one.Key)}': {one.Value}")));
    }

    // Only the agent knows a generated activity.
    private async ValueTask<bool> HasResultsAsync(
        string activity, CampaignGraph submitted, CancellationToken cancellationToken) =>
        submitted.TryFind(activity, out int index)
            ? submitted.Activities[index] is { IsIntermediate: false, Outputs.Count: > 0 }
            : await client
                .ListActivitiesAsync(campaign, new() { Name = activity, Outputs = OutputScope.All }, cancellationToken)
                .AnyAsync(one => one.Name == activity, cancellationToken).ConfigureAwait(false);

    private bool IsSaved(string activity)
    {
        lock (_lock)
        {
            return _saved.ContainsKey(activity);
        }
    }

    private Task SaveAllAsync(
        IAsyncEnumerable<(string Name, string Selector)> activities, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            activities,
            new ParallelOptions { MaxDegreeOfParallelism = MaxDownloads, CancellationToken = cancellationToken },
            (activity, token) => SaveOneAsync(activity.Name, activity.Selector, token));

    private async ValueTask SaveOneAsync(string activity, string selector, CancellationToken cancellationToken)
    {
        string reference = $"{campaign}/{selector}";
        try
        {
            DataPlaces places = await client.LocateAsync(reference, cancellationToken).ConfigureAwait(false);
            IReadOnlyList<string> files = await new Download(client, reference) { Guard = _guard }
                .SaveAllAsync(places, Claim(activity, places), cancellationToken).ConfigureAwait(false);
            lock (_lock)
            {
                _saved[activity] = files;
            }
        }
        catch (SwarmException lost) when (lost.Code is ErrorCode.InputMissing or ErrorCode.PeerUnreachable)
        {
            lock (_lock)
            {
                _missing[activity] = lost.Message;
            }
        }
    }

    private string Claim(string activity, DataPlaces places)
    {
        lock (_lock)
        {
            if (places.Files.Any(file => _claims.TryGetValue(file.Path, out var other)
                && other.Activity != activity && other.Digest != file.Digest))
            {
                // The name comes from the agent and must not lead out of the folder.
                _moved.Add(activity);
                return Path.Combine(folder, RefPath.Normalize(activity, activity));
            }

            foreach (OutputFile file in places.Files)
            {
                _claims.TryAdd(file.Path, (activity, file.Digest));
            }

            return folder;
        }
    }
}
