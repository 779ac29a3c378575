namespace Swarm.Core.State.Ledger;

/// <summary>
/// Selects the activities to retry: the named ones, and the unsuccessful ancestors and descendants connected to them.
/// </summary>
internal static class RetrySelector
{
    /// <summary>
    /// The indexes to reopen; empty if none of the named activities (or of all, if none is named) failed, was canceled
    /// or was skipped.
    /// </summary>
    internal static SortedSet<int> Of(CampaignRecord campaign, IReadOnlyList<int> named)
    {
        IEnumerable<int> wanted = named.Count > 0
            ? named.Where(index => (uint)index < (uint)campaign.Activities.Length)
            : Enumerable.Range(0, campaign.Activities.Length);
        Stack<int> open = new(wanted.Where(index => IsUnsuccessful(campaign, index) && !IsUnusedHook(campaign, index)));
        SortedSet<int> chosen = [];
        while (open.TryPop(out int index))
        {
            if (!chosen.Add(index))
            {
                continue;
            }

            Push(campaign, campaign.Graph.Parents(index), open);
            Push(campaign, campaign.Graph.Children(index), open);
        }

        chosen.UnionWith(HookTransitions.RearmedBy(campaign, chosen));
        return chosen;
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
