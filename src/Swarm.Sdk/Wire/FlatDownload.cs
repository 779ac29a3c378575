using System.Collections.Concurrent;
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
    private const int MaxNamed = 5;

    private readonly Lock _lock = new();
    private readonly DispatchRecord _record = DispatchRecord.Read(campaign);
    private readonly ConcurrentDictionary<string, InputGuard> _guards = [];
    private readonly Dictionary<string, (string Activity, Digest Digest)> _claims = [];
    private readonly Dictionary<string, List<(string Name, string Path)>> _saved = [];
    private readonly ConcurrentDictionary<string, List<(string Path, int Rank)>> _ranked = [];
    private readonly SortedDictionary<string, string> _missing = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _moved = new(StringComparer.Ordinal);
    private readonly ResultFolder _files = new(folder, campaign);
    private readonly SavedFiles _outside = new();
    private IEnumerable<string> _stale = [];
    private FolderUpdate? _update;

    /// <summary>
    /// Gives the full paths for an activity's file, by the names of both; null to save all files in the folder.
    /// </summary>
    internal Func<string, string, IEnumerable<string>>? PlacesOf { get; init; }

    /// <summary>Whether the folder is the output site of <c>pegasus-plan</c>, which gets no record.</summary>
    internal bool IsOutputSite { get; init; }

    /// <summary>The files that were saved, once no download is running.</summary>
    internal IEnumerable<(string Activity, string Name, string Path)> Saved =>
        _saved.SelectMany(activity => activity.Value.Select(file => (activity.Key, file.Name, file.Path)));

    /// <summary>Warnings if outputs were put into folders of their own, or lie beside those of another run.</summary>
    internal IEnumerable<string> Warnings => _moved.Count == 0 ? _stale :
    [
        .. _stale,
        $"activities wrote different files of one name, so the outputs of {_moved.Count} of them are in a folder of "
            + $"their own, such as '{_moved.Min}'",
    ];

    /// <summary>
    /// Saves outputs as soon as they exist, so that the later loss of an agent does not lose them. It ends with the
    /// campaign, or at the first failure; <see cref="FinishAsync"/> tries again and reports it.
    /// </summary>
    /// <param name="submitted">The campaign as it was submitted; null to ask the agent about each activity.</param>
    /// <param name="cancellationToken">Ends it without an exception.</param>
    internal async Task FollowAsync(CampaignGraph? submitted, CancellationToken cancellationToken)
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
        List<ActivitySummary> listed = await client
            .ListActivitiesAsync(campaign, new ActivityFilter { Outputs = OutputScope.All }, cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        await SaveAllAsync(
            listed.Where(activity => !IsSaved(activity.Name)).Select(activity => (activity.Name, $"@{activity.Index}"))
                .ToAsyncEnumerable(),
            cancellationToken).ConfigureAwait(false);
        ResultOrder order = new(client, campaign);
        await order.PrepareAsync(listed, cancellationToken).ConfigureAwait(false);
        listed.ForEach(activity => order.Add(activity.Index, _ranked.GetValueOrDefault(activity.Name) ?? []));
        order.Apply();
        string[] saved = [.. Saved.Select(file => file.Path).Distinct().Order(StringComparer.Ordinal)];
        _stale =
        [
            .. await NameOthersAsync([.. saved], cancellationToken).ConfigureAwait(false),
            .. _guards.Values.SelectMany(guard => guard.Warnings),
            .. _outside.Warnings,
        ];
        foreach (InputGuard guard in _guards.Values)
        {
            guard.RequireAllSaved();
        }

        if (_missing.Count == 0)
        {
            return saved;
        }

        string why =
            await client.Copies.ExplainMissingAsync(campaign, _missing.Keys, cancellationToken).ConfigureAwait(false);
        throw new SwarmException(
            ErrorCode.InputMissing,
            $"The outputs of {_missing.Count} activities are not available"
            + (saved.Length > 0 && PlacesOf is null ? $"; the others were saved in '{folder}'" : "")
            + $". {why}\n  "
            + string.Join("\n  ", _missing.Take(MaxNamed).Select(one => $"'{Printable.Of(one.Key)}': {one.Value}")));
    }

    /// <inheritdoc cref="FolderUpdate.Abandon"/>
    internal IEnumerable<string> Abandon() => _update?.Abandon() ?? [];

    private async Task<IEnumerable<string>> NameOthersAsync(HashSet<string> own, CancellationToken cancellationToken)
    {
        if (_update is null)
        {
            return [];
        }

        if (_files.HadFiles && PlacesOf is null)
        {
            CampaignSummary summary = await client.SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false);
            bool isRerun = (await EarlierRuns.OfAsync(client, summary, cancellationToken).ConfigureAwait(false)).Any();
            _update.Name(isRerun ? _files.FilesAt("") : []);
        }

        // These include this run's files from before a retry.
        _update.Name(_update.Record.Files.Where(file => file.Attempt == 0).Select(file => file.Path));
        return await _update.FinishAsync(
            path => own.Contains(_files.PathOf(path)) || GuardOf(folder).IsInput(_files.PathOf(path)),
            cancellationToken).ConfigureAwait(false);
    }

    // Only the agent knows a generated activity.
    private async ValueTask<bool> HasResultsAsync(
        string activity, CampaignGraph? submitted, CancellationToken cancellationToken) =>
        submitted is not null && submitted.TryFind(activity, out int index)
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

    private async Task SaveAllAsync(
        IAsyncEnumerable<(string Name, string Selector)> activities, CancellationToken cancellationToken)
    {
        if (_update is null && !IsOutputSite)
        {
            CampaignSummary run = await client.SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false);
            _update = new FolderUpdate(client, _files, GuardOf(folder), run);
            await _update.BeginAsync(cancellationToken).ConfigureAwait(false);
        }

        await Parallel.ForEachAsync(
            activities,
            FetchSlots.ForActivities(client.Connection, cancellationToken),
            (activity, token) => SaveOneAsync(activity.Name, activity.Selector, token)).ConfigureAwait(false);
    }

    // The files that go into the folder, with their paths there. An output mapper may send others elsewhere.
    private IEnumerable<OutputFile> InFolder(string target, IEnumerable<OutputFile> files) => files
        .Select(file => file with { Path = Path.GetRelativePath(folder, Path.Combine(target, file.Path)) })
        .Where(file => RefPath.IsPlain(file.Path));

    private async ValueTask SaveOneAsync(string activity, string selector, CancellationToken cancellationToken)
    {
        string reference = $"{campaign}/{selector}";
        try
        {
            DataPlaces places = await client.LocateAsync(reference, cancellationToken).ConfigureAwait(false);
            List<(string Name, string Path)> files = [];
            List<(string Path, int Rank)> ranked = [];
            foreach ((string root, DataPlaces part, IEnumerable<string> names) in Split(activity, places))
            {
                string target = Claim(activity, root, part);
                bool isRecorded = _update is not null && InFolder(target, part.Files).Count() == part.Files.Count;
                Download download = new(client, reference)
                {
                    MayWrite = (path, file) => GuardOf(root).MayWriteAsync(activity, path, file, cancellationToken),
                    IsPresent = file => _update is not null && InFolder(target, [file]).FirstOrDefault() is { } placed
                        ? _update.IsPresentAsync(placed, cancellationToken) : Task.FromResult(false),
                    Admit = !isRecorded ? null : (made, kept) => _update!.AdmitAsync(
                        InFolder(target, made), InFolder(target, kept), activity, 0, cancellationToken),
                    Saved = _outside,
                };
                IReadOnlyList<string> paths =
                    await download.SaveAllAsync(part, target, cancellationToken).ConfigureAwait(false);
                files.AddRange(names.Zip(paths));
                ranked.AddRange(paths.Zip(part.Files.Select(file => file.WriteOrder))
                    .Where(one => !GuardOf(root).IsInput(one.First)));
                _update?.Confirm(InFolder(target, part.Files));
            }

            _ranked[activity] = ranked;
            lock (_lock)
            {
                _saved[activity] = files;
            }
        }
        catch (SwarmException lost) when (Download.IsUnavailable(lost))
        {
            lock (_lock)
            {
                _missing[activity] = lost.Message;
            }
        }
    }

    private InputGuard GuardOf(string root) =>
        _guards.GetOrAdd(root, _ => new InputGuard(_record, new ResultFolder(root, campaign)));

    // An activity's files by the folder that receives them, each with its name in the campaign.
    private IEnumerable<(string Root, DataPlaces Part, IEnumerable<string> Names)> Split(
        string activity, DataPlaces places)
    {
        if (PlacesOf is null)
        {
            return [(folder, places, places.Files.Select(file => file.Path))];
        }

        // The names come from the agent and must not lead out of the folders.
        return from file in places.Files.Concat(places.EmptyDirectories.Select(OutputFile.EmptyDirectory))
               let name = RefPath.Normalize(file.Path, file.Path)
               from target in PlacesOf(activity, name)
               let below = target.EndsWith('/' + name, StringComparison.Ordinal) ? name : Path.GetFileName(target)
               group (Name: name, File: file with { Path = below }) by target[..^below.Length] into same
               let kinds = same.ToLookup(one => one.File.IsDirectory)
               let part = places with
               {
                   Files = [.. kinds[false].Select(one => one.File)],
                   EmptyDirectories = [.. kinds[true].Select(one => one.File.Path)],
               }
               select (same.Key, part, kinds[false].Select(one => one.Name));
    }

    private string Claim(string activity, string root, DataPlaces places)
    {
        lock (_lock)
        {
            if (places.Files.Any(file => _claims.TryGetValue(Path.Combine(root, file.Path), out var other)
                && other.Activity != activity && other.Digest != file.Digest))
            {
                // The name comes from the agent and must not lead out of the folder.
                string own = Path.Combine(root, RefPath.Normalize(activity, activity));
                _moved.Add(own);
                return own;
            }

            foreach (OutputFile file in places.Files)
            {
                _claims.TryAdd(Path.Combine(root, file.Path), (activity, file.Digest));
            }

            return root;
        }
    }
}
