using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The transitions of activities that can run without some of their parents, from protocol 12.
internal sealed partial class CampaignLedger
{
    /// <summary>Whether an activity only waits for a parent to end, however it ends.</summary>
    internal bool CanRunWithout(CampaignRecord campaign, int index, int parent) =>
        _protocol >= ProtocolVersion.Pipelines && campaign.Graph.OptionalParents.Contains(index, parent);

    /// <summary>
    /// Makes ready the activities whose last optional parent has ended in this entry. Outdated results are withdrawn
    /// first, so that none of these activities reads one.
    /// </summary>
    internal void ReleaseUnblocked(ApplyResult applied)
    {
        WithdrawUnreplaced(applied);
        while (applied.Unblocked.Count > 0)
        {
            ActivityId activity = applied.Unblocked.Min;
            applied.Unblocked.Remove(activity);
            CampaignRecord campaign = Find(activity.Campaign)!;
            if (campaign.Activities[activity.Index].State == ActivityState.Created)
            {
                AwaitParents(campaign, activity.Index, applied);
                WithdrawUnreplaced(applied);
            }
        }
    }

    private void WithdrawUnreplaced(ApplyResult applied)
    {
        if (applied.Unreplaced.Count > 0)
        {
            OutdatedReaders.WithdrawUnreplaced(this, applied, AwaitParents);
        }
    }

    // The count is only a hint: if the child was recounted since its parent ended, that parent is subtracted twice.
    private static void OnParentEnded(CampaignRecord campaign, int child, ApplyResult applied)
    {
        if (campaign.Activities[child].State == ActivityState.Created && --campaign.Activities[child].OpenParents <= 0)
        {
            campaign.Reuse.SetCheck(child, null);
            applied.Unblocked.Add(new ActivityId(campaign.Graph.Id, child));
        }
    }

    private bool IsLeftOut(CampaignRecord campaign, int index, int parent) =>
        CanRunWithout(campaign, index, parent) && MissingInputs.IsUnsuccessful(campaign.Activities[parent].State);

    // A reader that has started keeps its attempt or result until the gap is really filled.
    private void ReopenGaps(CampaignRecord campaign, SortedSet<int> retried, ApplyResult applied)
    {
        foreach (int parent in retried)
        {
            foreach (int child in campaign.Graph.Children(parent))
            {
                if (IsLeftOut(campaign, child, parent) && !retried.Contains(child))
                {
                    AwaitAgain(campaign, child, parent, MissingInputs.Marker, applied);
                }
                else if (IsLeftOut(campaign, child, parent) && _protocol >= ProtocolVersion.UnreplacedResults)
                {
                    // It runs again anyway, but results may have been made from the one that it had with this gap.
                    campaign.Reuse.ReplaceInput(child, parent, MissingInputs.Marker);
                }
            }
        }
    }
}
