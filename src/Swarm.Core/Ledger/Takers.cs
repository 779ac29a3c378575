using Swarm.Core.Consensus;
using Swarm.Core.Membership;

namespace Swarm.Core.Ledger;

/// <summary>Who could take an activity next, by the view and by where it went wrong before.</summary>
internal static class Takers
{
    // What three refuse is no matter of the site.
    private const int MostRefusals = 2;

    /// <summary>
    /// Whether an activity that a plugin refused is offered to another: one site has a partition, an image or a
    /// program that the next one lacks.
    /// </summary>
    /// <param name="campaign">The campaign, which knows already where it went wrong.</param>
    /// <param name="index">The activity.</param>
    /// <param name="code">How it failed.</param>
    /// <param name="view">The members.</param>
    /// <param name="silent">Those who are silent.</param>
    internal static bool AnotherMay(
        CampaignRecord campaign, int index, ErrorCode code, MemberView view, SortedSet<AgentId> silent) =>
        code == ErrorCode.PluginRefused
        && campaign.Activities[index].Releases < MostRefusals
        && Others(campaign, index, view, silent).Any();

    /// <summary>
    /// How many have to miss what an activity reads before it is made again. One liar must not make others work: f + 1
    /// agents, or all that could run the activity, or as many as may hand it back before it fails.
    /// </summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="index">The activity that reads it.</param>
    /// <param name="view">The members.</param>
    /// <param name="mostReleases">How often it may be handed back.</param>
    internal static int Witnesses(CampaignRecord campaign, int index, MemberView view, int mostReleases)
    {
        ActivitySpec spec = campaign.Spec(index);
        int able = view.Members.Count(member => member.Capabilities.CanRun(member.Agent, campaign.Owner, spec));
        return Math.Min(able, Math.Min(new Quorum(view.Members.Count).Faults + 1, mostReleases));
    }

    /// <summary>
    /// Those who could run it and with whom it did not go wrong. Who is silent is given nothing: to wait for it
    /// could be to wait for ever.
    /// </summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="index">The activity.</param>
    /// <param name="view">The members.</param>
    /// <param name="silent">Those who are silent.</param>
    internal static IEnumerable<Member> Others(
        CampaignRecord campaign, int index, MemberView view, SortedSet<AgentId> silent) => view.Members.Where(member =>
            !campaign.IsShunned(index, member.Agent)
            && !silent.Contains(member.Agent)
            && member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(index)));
}
