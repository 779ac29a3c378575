using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// CampaignSettings.StopAfterFailures.
internal sealed partial class CampaignLedger
{
    /// <summary>Cancels the remaining work of each campaign in which an entry's failure reaches the limit.</summary>
    /// <remarks>Only a new failure stops a campaign, so a retry can run although older ones remain.</remarks>
    internal void StopAfterFailures(ApplyResult applied)
    {
        List<CampaignRecord>? failing = null;
        for (int i = 0; i < applied.Changes.Count && _protocol >= ProtocolVersion.FailureLimits; i++)
        {
            if (applied.Changes[i] is { State: ActivityState.Failed, Activity: >= 0 and var index } change
                && Find(change.Campaign) is { Program: null, Graph.Settings.StopAfterFailures: > 0 } campaign
                && HasFailed(campaign, index) && !(failing ??= []).Contains(campaign))
            {
                failing.Add(campaign);
            }
        }

        failing?.ForEach(campaign => StopAtLimit(campaign, applied));
    }

    // An attempt that is retried has not failed the activity, and a hook does not fail its campaign.
    private static bool HasFailed(CampaignRecord campaign, int index) =>
        campaign.Activities[index].State == ActivityState.Failed && campaign.Graph.Activities[index].Hook is null;

    private void StopAtLimit(CampaignRecord campaign, ApplyResult applied)
    {
        int failures = campaign.Count(ActivityState.Failed) - campaign.Graph.Hooks.SelectMany(one => one.Hooks)
            .Count(hook => campaign.Activities[hook].State == ActivityState.Failed);
        if (failures < campaign.Graph.Settings.StopAfterFailures)
        {
            return;
        }

        // An entry does not close an attempt that it hands to an agent, and a single start is not wasted.
        HashSet<ActivityId> handedOut =
            [.. applied.Opened.Select(one => one.Activity), .. applied.Returned.Select(one => one.Activity)];
        SortedSet<int> remaining =
        [
            .. Enumerable.Range(0, campaign.Activities.Length).Where(index =>
                !campaign.Activities[index].State.IsFinal() && campaign.Graph.Activities[index].Hook is null
                && !(campaign.Activities[index].State.IsOpen()
                    && (campaign.Starts.IsUsed(index) || handedOut.Contains(IdOf(campaign, index))))),
        ];
        string why = $"the campaign has stopped after {failures} failure{(failures == 1 ? "" : "s")}";
        CancelEach(campaign, remaining, why, applied);
    }
}
