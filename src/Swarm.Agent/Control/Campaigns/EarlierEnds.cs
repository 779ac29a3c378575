using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>The order in which the programs of resumed campaigns have seen their steps end.</summary>
/// <remarks>
/// It is the same for each run of the resuming program: those campaigns stay in memory while its own is unfinished, and
/// what ends in them after they were resumed does not count.
/// </remarks>
internal static class EarlierEnds
{
    /// <summary>The campaigns that one resumes, oldest first, each with the time at which it was resumed.</summary>
    internal static (CampaignGraph Graph, long UntilMicros)[] ResumedBy(CoreQueries queries, CampaignQueries campaign)
    {
        CampaignQueries[] chain = [campaign, .. queries.ResumedBy(campaign)];
        return [.. chain.Skip(1).Zip(chain, (earlier, later) => (earlier.Graph, later.AcceptedMicros)).Reverse()];
    }

    /// <summary>The declarations of their steps that have completed or failed, in the order of their ends.</summary>
    internal static IEnumerable<long> In((CampaignGraph Graph, long UntilMicros)[] resumed, CampaignWatch watch) =>
        resumed.SelectMany(one => watch.ChangesOf(one.Graph.Id)
                .TakeWhile(change => change.BrokerMicros < one.UntilMicros).Where(IsEnd)
                .Select(change => one.Graph.Activities[change.Activity].Declaration))
            .Where(declaration => declaration != 0).Distinct();

    // A step that was canceled may never end by itself, and must not hold others back.
    private static bool IsEnd(CampaignChange change) =>
        change is { Activity: >= 0, State: ActivityState.Completed or ActivityState.Failed, Facts.IsRetried: false };
}
