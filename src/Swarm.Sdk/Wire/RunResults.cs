using System.Collections.Concurrent;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>The activities of one run, and the files that each would save in a results folder.</summary>
internal sealed class RunResults
{
    private readonly SwarmClient _client;
    private readonly Dictionary<string, ActivitySummary> _byName;
    private readonly ILookup<string, ActivitySummary> _byPlace;
    private readonly ConcurrentDictionary<string, ILookup<string, OutputFile>> _files = [];

    private RunResults(SwarmClient client, CampaignSummary summary, List<ActivitySummary> activities)
    {
        (_client, Summary, Activities) = (client, summary, activities);
        _byName = activities.DistinctBy(one => one.Name).ToDictionary(one => one.Name);
        _byPlace = activities.SelectMany(one => one.Layout.Saved, (one, saved) => (one, saved.Path))
            .ToLookup(place => place.Path, place => place.one);
    }

    internal CampaignSummary Summary { get; }

    internal IReadOnlyList<ActivitySummary> Activities { get; }

    /// <summary>Whether its author gave any result a place, which release 0.2.0 could not.</summary>
    internal bool HasPlaces => _byPlace.Count > 0;

    /// <summary>Lists a run; null if that is not possible.</summary>
    internal static async Task<RunResults?> ReadAsync(
        SwarmClient client, CampaignSummary run, CancellationToken cancellationToken)
    {
        try
        {
            return new RunResults(
                client,
                run,
                await client.ListActivitiesAsync(run.Id, new() { WithPlaces = true }, cancellationToken)
                    .ToListAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (SwarmException)
        {
            return null;
        }
    }

    internal ActivitySummary? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The activities that may have saved a file at a path.</summary>
    internal IEnumerable<ActivitySummary> SaversOf(string path) => RefPath.WithFolders(path).Append("")
        .SelectMany(place => _byPlace[place]).Prepend(Find(ResultLayout.FirstSegmentOf(path)))
        .OfType<ActivitySummary>();

    /// <summary>An activity's files by their paths: at their places, and in its folder as with <c>--all</c>.</summary>
    internal async Task<ILookup<string, OutputFile>> FilesOfAsync(
        ActivitySummary activity, CancellationToken cancellationToken)
    {
        if (_files.TryGetValue(activity.Name, out ILookup<string, OutputFile>? known))
        {
            return known;
        }

        DataPlaces outputs = await OutputsAsync(activity, cancellationToken).ConfigureAwait(false);
        return _files[activity.Name] = PlacedResults.Of(activity, outputs).Files
            .Union(outputs.Files.Select(file => file with { Path = $"{activity.Name}/{file.Path}" }))
            .ToLookup(file => file.Path);
    }

    /// <summary>An activity's outputs, or the logs of its failure; none if their list is gone.</summary>
    internal async Task<DataPlaces> OutputsAsync(ActivitySummary activity, CancellationToken cancellationToken)
    {
        if (FailureLogs.MayExistFor(activity))
        {
            return (await FailureLogs.ReadAsync(_client, Summary.Id, activity, cancellationToken).ConfigureAwait(false))
                .Files;
        }

        try
        {
            return activity.State != ActivityState.Completed ? new DataPlaces([], [])
                : await _client.LocateAsync($"{Summary.Id}/@{activity.Index}", cancellationToken).ConfigureAwait(false);
        }
        catch (SwarmException)
        {
            return new DataPlaces([], []);
        }
    }
}
