using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

internal sealed partial class CampaignLedger
{
    /// <summary>Whether an activity's step keeps failing at an agent, but not at another that may take it.</summary>
    internal bool IsAvoided(CampaignRecord campaign, int index, AgentId agent, long brokerMicros) =>
        campaign.Suspects(index, agent)
        && Takers(campaign, index, brokerMicros).Any(other => IsHealthyFor(campaign, index, other));

    private static bool IsHealthyFor(CampaignRecord campaign, int index, Member member) =>
        !campaign.Suspects(index, member.Agent)
        && member.Capabilities.GetExclusionReason(campaign.Owner, campaign.Spec(index)) is null;

    /// <summary>Counts a failure against its agent. An agent does that itself for its workers.</summary>
    /// <returns>Whether another agent tries the activity without using a retry.</returns>
    private bool CountFailure(CampaignRecord campaign, int index, ActivityOutcome.Failed failed)
    {
        AgentId agent = campaign.Activities[index].Holder.Agent;
        if (_protocol < ProtocolVersion.BadNodes || agent.IsSite)
        {
            return false;
        }

        bool mayMove = campaign.Failures.MayMove(campaign.KindOf(index), agent.Text, failed);
        if (failed.Figures.Worker is null || mayMove)
        {
            campaign.Failures.Add(campaign.KindOf(index), agent.Text, index, failed);
        }

        return mayMove && campaign.Activities[index].Releases < EligibleMembers.MaxRefusals
            && EligibleMembers.Others(campaign, index, View, Silent).Any(other => IsHealthyFor(campaign, index, other));
    }
}
