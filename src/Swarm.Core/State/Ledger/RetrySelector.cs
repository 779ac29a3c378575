using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Selects the activities to retry: the named ones, and the unsuccessful ancestors and descendants connected to them.
/// </summary>
internal static class RetrySelector
{
    /// <summary>
    /// The indexes to reopen; empty if none of the named activities (or of all, if none is named) failed, was canceled
    /// or was skipped, and no result is <paramref name="lost"/>.
    /// </summary>
    internal static SortedSet<int> Of(CampaignRecord campaign, IReadOnlyList<int> named, IEnumerable<int> lost)
    {
        IEnumerable<int> wanted = named.Count > 0
            ? named.Where(index => (uint)index < (uint)campaign.Activities.Length)
            : Enumerable.Range(0, campaign.Activities.Length).Where(index => CountsAgainst(campaign, index));
        if (campaign.Program?.State is ProgramState.Failed or ProgramState.Canceled)
        {
            // The steps that the program would still have added are unknown.
            return [];
        }

        Stack<int> open = new(wanted.Where(index => IsUnsuccessful(campaign, index) && !IsUnusedHook(campaign, index)));
        HashSet<int> barred = BarredBy(campaign, Spared(campaign, named));
        SortedSet<int> chosen = [];
        while (open.TryPop(out int index))
        {
            if (barred.Contains(index) || !chosen.Add(index))
            {
                continue;
            }

            Push(campaign, campaign.Graph.Parents(index), open);
            Push(campaign, campaign.Graph.Children(index), open);
        }

        chosen.UnionWith(lost);
        chosen.UnionWith(HookTransitions.RearmedBy(campaign, chosen));
        return chosen;
    }

    /// <summary>The unsuccessful activities that a retry leaves alone, because they have started once.</summary>
    internal static IEnumerable<int> Spared(CampaignRecord campaign, IReadOnlyList<int> named) =>
        campaign.Starts.Used.Where(index => IsUnsuccessful(campaign, index)).Except(named);

    /// <summary>
    /// Whether a retry can make an activity's result again. A hook runs only for its event, and a hold that was taken
    /// again would have no release.
    /// </summary>
    internal static bool CanRemake(CampaignRecord campaign, int index, int protocol) =>
        campaign.Activities[index].State == ActivityState.Completed && !campaign.Reuse.IsUnverified(index)
        && (!campaign.Activities[index].Holder.Agent.IsSite || protocol >= ProtocolVersion.HostedLifetime)
        && campaign.Graph.Activities[index] is { Hook: null, Instrument: null or { Hold: HoldChange.None } }
        && campaign.Owner.Site is null && !campaign.Starts.IsUsed(index);

    /// <summary>The reported results that are still their activities' current ones.</summary>
    internal static SortedSet<int> LostIn(CampaignRecord campaign, IReadOnlyList<LostOutput> report, int protocol) =>
    [
        .. report.Where(one => (uint)one.Producer < (uint)campaign.Activities.Length
            && CanRemake(campaign, one.Producer, protocol) && campaign.Activities[one.Producer].Attempt == one.Attempt)
            .Select(one => one.Producer),
    ];

    // A program may still handle a failure, and what was skipped is reached from its cause.
    private static bool CountsAgainst(CampaignRecord campaign, int index) => campaign.Program is not { } program
        || (program.IsOpen && index == campaign.Graph.Program)
        || (!program.IsOpen && !program.Excused.Contains(index)
            && campaign.Activities[index].State != ActivityState.Skipped);

    // What needs one of them would only be skipped again.
    private static HashSet<int> BarredBy(CampaignRecord campaign, IEnumerable<int> spared)
    {
        HashSet<int> barred = [.. spared];
        Stack<int> open = new(barred);
        while (open.TryPop(out int index))
        {
            foreach (int child in campaign.Graph.Children(index))
            {
                if (IsUnsuccessful(campaign, child) && !campaign.Graph.OptionalParents.Contains(child, index)
                    && barred.Add(child))
                {
                    open.Push(child);
                }
            }
        }

        return barred;
    }

    private static bool IsUnusedHook(CampaignRecord campaign, int index) =>
        campaign.Activities[index].State == ActivityState.Skipped && campaign.Graph.Activities[index].Hook is not null;

    private static void Push(CampaignRecord campaign, ReadOnlySpan<int> neighbours, Stack<int> open)
    {
        foreach (int index in neighbours)
        {
            if (IsUnsuccessful(campaign, index))
            {
                open.Push(index);
            }
        }
    }

    private static bool IsUnsuccessful(CampaignRecord campaign, int index) =>
        campaign.Activities[index].State is ActivityState.Failed or ActivityState.Canceled or ActivityState.Skipped;
}
