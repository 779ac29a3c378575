namespace Swarm.Core.Policies;

/// <summary>
/// Which activities may use reserved resources although the <see cref="BackfillWindow"/> cannot show that they end in
/// time: those of the same campaign and priority, whose order is only the policy's guess.
/// </summary>
/// <param name="Campaign">The campaign of the reserved activity.</param>
/// <param name="Priority">Its priority.</param>
/// <param name="IsStartKnown">Whether its expected start follows from known run times.</param>
internal sealed record Overtaking(CampaignId Campaign, int Priority, bool IsStartKnown)
{
    /// <summary>Whether an activity may start now. It may not if known run times show that it would delay.</summary>
    internal bool Admits(CampaignId campaign, ActivitySpec spec, bool isRunKnown) =>
        campaign == Campaign && spec.Priority >= Priority && !(isRunKnown && IsStartKnown);
}
