using System.Collections.Concurrent;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Formats;

/// <summary>Exports a campaign's execution as a WfFormat instance.</summary>
public static class WfRecording
{
    private const int PageSize = 1000;
    private const int MaxConcurrentRequests = 8;

    /// <summary>Collects the measurements of a campaign.</summary>
    /// <param name="client">The client to query.</param>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>
    /// The instance. Activities that have not succeeded have no runtime. Ids contain only letters, digits, '-', '_' and
    /// '.', as the format requires.
    /// </returns>
    /// <exception cref="SwarmException">No agent is reachable, or the campaign is unknown.</exception>
    public static async Task<WfInstance> ReadAsync(
        SwarmClient client, string campaign, CancellationToken cancellationToken = default)
    {
        CampaignReport report = await client.ShowCampaignAsync(
            campaign, new ActivityPage(0, PageSize), cancellationToken).ConfigureAwait(false);
        string id = report.Summary.Id;
        List<ActivitySummary> activities = [.. report.Activities];
        while (activities.Count < report.Summary.Activities && report.Activities.Count > 0)
        {
            report = await client.ShowCampaignAsync(
                id, new ActivityPage(activities.Count, PageSize), cancellationToken).ConfigureAwait(false);
            activities.AddRange(report.Activities);
        }

        ConcurrentDictionary<int, ActivityReport> reports = new();
        ParallelOptions bound =
            new() { MaxDegreeOfParallelism = MaxConcurrentRequests, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(
            activities,
            bound,
            async (activity, ct) => reports[activity.Index] = WithoutSecrets(
                await client.ShowActivityAsync(id, activity.Name, ct).ConfigureAwait(false))).ConfigureAwait(false);
        AgentRoster roster = await client.AgentsAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        return new WfInstanceBuilder([.. reports.OrderBy(one => one.Key).Select(one => one.Value)], roster)
            .Build(report.Summary);
    }

    private static ActivityReport WithoutSecrets(ActivityReport report) => report with
    {
        Command = [.. ExportRedactor.Arguments(report.Command, [])],
        Inputs = [.. report.Inputs.Select(ExportRedactor.Reference)],
    };
}
