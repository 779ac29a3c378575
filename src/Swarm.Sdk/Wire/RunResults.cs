using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>The activities of one run, and their outputs.</summary>
internal sealed class RunResults
{
    private readonly SwarmClient _client;
    private readonly Dictionary<string, ActivitySummary> _byName;

    private RunResults(SwarmClient client, CampaignSummary summary, List<ActivitySummary> activities)
    {
        (_client, Summary, Activities) = (client, summary, activities);
        _byName = activities.DistinctBy(one => one.Name).ToDictionary(one => one.Name);
        HasPlaces = activities.Any(one => one.Layout.Saved.Count > 0);
    }

    internal CampaignSummary Summary { get; }

    internal IReadOnlyList<ActivitySummary> Activities { get; }

    /// <summary>Whether its author gave any result a place, which release 0.2.0 could not.</summary>
    internal bool HasPlaces { get; }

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
