using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>Finds the members that could run an activity next, from the view and its earlier failures.</summary>
internal static class EligibleMembers
{
    // If three agents refuse an activity, the cause is not specific to a site.
    internal const int MaxRefusals = 2;

    /// <summary>
    /// Whether an activity that a plugin refused is offered to another member, since sites differ in partitions, images
    /// and programs. The campaign must already record the failure.
    /// </summary>
    internal static bool ShouldTryAnother(
        CampaignRecord campaign, int index, ErrorCode code, MemberView view, SortedSet<AgentId> silent) =>
        code == ErrorCode.PluginRefused
        && campaign.Activities[index].Releases < MaxRefusals
        && Others(campaign, index, view, silent).Any();

    /// <summary>
    /// The number of agents that must report an input missing before it is recomputed. It is f + 1, so that a Byzantine
    /// member cannot force recomputation, but at most the number of eligible members and at most the release limit.
    /// </summary>
    internal static int RequiredWitnesses(CampaignRecord campaign, int index, MemberView view, int maxReleases)
    {
        ActivitySpec spec = campaign.Spec(index);
        int eligible = view.Members.Count(member => member.Capabilities.CanRun(member.Agent, campaign.Owner, spec));
        return Math.Min(eligible, Math.Min(new Quorum(view.Members.Count).Faults + 1, maxReleases));
    }

    /// <summary>
    /// The members that can run an activity and at which it has not failed. Silent members are excluded: they are
    /// assigned nothing, so waiting for them might never end.
    /// </summary>
    internal static IEnumerable<Member> Others(
        CampaignRecord campaign, int index, MemberView view, SortedSet<AgentId> silent) => view.Members.Where(member =>
            !campaign.HasFailedAt(index, member.Agent)
            && !silent.Contains(member.Agent)
            && member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(index)));
}
