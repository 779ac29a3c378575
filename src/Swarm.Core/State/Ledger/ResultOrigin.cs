using Swarm.Core.Messages;

namespace Swarm.Core.State.Ledger;

/// <summary>The run that produced a result, however often the result was reused since.</summary>
/// <param name="Campaign">Its campaign.</param>
/// <param name="Index">Its activity.</param>
/// <param name="Attempt">Its attempt.</param>
/// <param name="Producer">The agent that ran it.</param>
/// <param name="Provenance">What it saw outside the campaign.</param>
internal sealed record ResultOrigin(
    CampaignRecord Campaign, int Index, Attempt Attempt, AgentId Producer, Provenance Provenance)
{
    /// <summary>The origin of the result of a completed activity.</summary>
    internal static ResultOrigin Of(CampaignRecord campaign, int index) => campaign.Reuse.OriginOf(index) ?? new(
        campaign,
        index,
        campaign.Activities[index].Attempt,
        campaign.Activities[index].Holder.Agent,
        campaign.Reuse.ProvenanceOf(index));
}
