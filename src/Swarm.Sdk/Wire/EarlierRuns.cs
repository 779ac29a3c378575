using Swarm.Protocol.V1;
using Swarm.Sdk.Views;
using CampaignSummary = Swarm.Sdk.Views.CampaignSummary;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Finds the caller's other runs of a campaign, which are those with its name, and the files that they left behind.
/// </summary>
internal static class EarlierRuns
{
    /// <summary>The most names in a message.</summary>
    internal const int MaxNamed = 5;

    private const int MaxRuns = 10;

    /// <summary>The latest other runs, and the latest ones from the current folder, newest first.</summary>
    internal static async Task<IEnumerable<CampaignSummary>> OfAsync(
        SwarmClient client, CampaignSummary campaign, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<CampaignSummary> own =
                await client.OwnCampaignsAsync(campaign.Name, cancellationToken).ConfigureAwait(false);
            CampaignSummary[] others = [.. own.Where(other => other.Id != campaign.Id)];

            // Lazy, because it reads a file for each run, and most commands need only the latest.
            return others.Take(MaxRuns)
                .Union(others.Where(other => DispatchRecord.IsOfThisFolder(other.Id)).Take(MaxRuns));
        }
        catch (SwarmException)
        {
            // They are only compared with this run.
            return [];
        }
    }

    /// <summary>The run that saved a file; null if this swarm does not have it.</summary>
    internal static async Task<CampaignSummary?> FindAsync(
        SwarmClient client, SavedResult file, CancellationToken cancellationToken)
    {
        try
        {
            CampaignSummary run = await client.SummaryOfAsync(file.Run, cancellationToken).ConfigureAwait(false);
            return file.IsOf(run) ? run : null;
        }
        catch (SwarmException)
        {
            return null;
        }
    }

    /// <summary>
    /// A warning that names the files that the runs since the last completed one published at an agent or in external
    /// storage, and a completed campaign did not; otherwise none. They are not removed, because such a folder may be
    /// meant to collect the results of many runs.
    /// </summary>
    internal static async Task<IEnumerable<string>> FindStalePublishedAsync(
        SwarmClient client, CampaignSummary campaign, CancellationToken cancellationToken)
    {
        if (campaign.State != Model.ActivityState.Completed)
        {
            return [];
        }

        SortedSet<string> stale = new(StringComparer.Ordinal);
        try
        {
            foreach (CampaignSummary run in (await OfAsync(client, campaign, cancellationToken).ConfigureAwait(false))
                .Where(run => run.Submitted < campaign.Submitted))
            {
                stale.UnionWith(await PublishedByAsync(client, run.Id, cancellationToken).ConfigureAwait(false));
                if (run.State == Model.ActivityState.Completed)
                {
                    break;
                }
            }

            if (stale.Count > 0)
            {
                stale.ExceptWith(await PublishedByAsync(client, campaign.Id, cancellationToken).ConfigureAwait(false));
            }
        }
        catch (SwarmException failure)
        {
            return [$"the files that earlier runs published could not be listed: {failure.Message.TrimEnd('.')}"];
        }

        return stale.Count == 0 ? [] :
        [
            $"an earlier run published {Named(stale)}, which this run neither replaced nor removed; delete what you "
                + "no longer need",
        ];
    }

    /// <summary>The first few names in quotes, and the number of the others.</summary>
    internal static string Named(IReadOnlyCollection<string> names) =>
        string.Join(", ", names.Take(MaxNamed).Select(name => $"'{Printable.Of(name, 150)}'"))
        + (names.Count > MaxNamed ? $" and {names.Count - MaxNamed} more" : "");

    private static async Task<IEnumerable<string>> PublishedByAsync(
        SwarmClient client, string campaign, CancellationToken cancellationToken)
    {
        ShowCampaignRequest request = new() { Campaign = campaign, Limit = 1, WithDestinations = true };
        CampaignReport report =
            await new OutputPager(client.Connection).ShowAsync(request, cancellationToken).ConfigureAwait(false);
        return report.Published.Select(file => DataRef.Redact(file.Reference))
            .Where(reference => reference.Contains("://", StringComparison.Ordinal));
    }
}
