using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Finds the attempts whose <see cref="Leftovers"/> were kept. Those of a reused activity belong to the attempt that
/// made its result, in an earlier campaign.
/// </summary>
internal sealed class LeftoverIndex(ICoreReader reader, CampaignWatch watch)
{
    /// <summary>
    /// A change of each such attempt, with the activity's name in this campaign. That of an attempt that
    /// was followed by another has its number too.
    /// </summary>
    /// <param name="campaign">A selector of the campaign.</param>
    /// <param name="activity">A selector of one of its activities; empty for all.</param>
    /// <param name="caller">Who asks.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <exception cref="SwarmException">A selector matches nothing, or the caller has no access.</exception>
    internal async Task<IReadOnlyList<(string Activity, CampaignChange End)>> FindAsync(
        string campaign, string activity, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (CampaignGraph graph, (int Index, ActivityId Run)[] runs) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries found = CampaignSelector.Campaign(core.Queries, campaign);
                CampaignAccess.Require(caller, found, "read its leftovers");
                IEnumerable<int> indexes = activity.Length > 0
                    ? [CampaignSelector.Activity(found, activity)] : Enumerable.Range(0, found.Graph.Activities.Count);
                return (found.Graph, indexes.Select(i => (i, found.OriginOf(i) ?? new(found.Graph.Id, i))).ToArray());
            },
            cancellationToken);

        List<(string, CampaignChange)> kept = [];
        foreach (IGrouping<CampaignId, (int Index, ActivityId Run)> same in runs.GroupBy(one => one.Run.Campaign))
        {
            // The query opens an archived campaign. A deleted one has no leftovers.
            CampaignChange[] ends = await reader.QueryAsync(
                (core, _) => core.Queries.Find(same.Key) is { } origin && CampaignAccess.Has(caller, origin)
                    ? EndsOf(origin.Graph) : [],
                cancellationToken);
            kept.AddRange(
                from end in ends
                where end.Agent is not null
                join one in same on end.Activity equals one.Run.Index
                let isLast = watch.LastOf(one.Run) is not { } last || last.Attempt == end.Attempt
                let name = graph.Activities[one.Index].Name
                select (isLast ? name : $"{name}{Leftovers.AttemptInfix}{end.Attempt.Number}", end));
        }

        return kept;
    }

    private CampaignChange[] EndsOf(CampaignGraph graph) =>
    [
        .. watch.ChangesOf(graph.Id).Where(change => change.Activity >= 0)
            .GroupBy(change => (change.Activity, change.Attempt))
            .Select(attempt => attempt.FirstOrDefault(change => change.Facts.AreLeftoversKept)
                ?? FindUnreported(graph.Activities[attempt.Key.Activity], attempt))
            .OfType<CampaignChange>(),
    ];

    // An agent that has crashed or lost its attempt keeps irreplaceable files without reporting that. Up to 0.5.0, so
    // did a failed project.
    private static CampaignChange? FindUnreported(ActivitySpec activity, IEnumerable<CampaignChange> changes)
    {
        if (activity.StartsOnce && !changes.Any(change => change.State == ActivityState.Completed))
        {
            // A program can have written files before the log says that it runs.
            bool mayHaveStarted = changes.Any(change => change.Code == ErrorCode.AlreadyStarted
                || change.State is ActivityState.Running or ActivityState.Canceled);
            return mayHaveStarted ? changes.LastOrDefault(change => change.State.IsOpen()) : null;
        }

        return EngineProjects.IsProject(activity)
            ? changes.FirstOrDefault(change => change.State == ActivityState.Failed) : null;
    }
}
