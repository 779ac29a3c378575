using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.State.Sites;

// What the ledger asks when an activity is retried or reused. Replay depends on these rules.
internal sealed partial class SiteTable : ILinkedSites
{
    public bool WouldRun(MemberKey holder, CampaignOwner owner, ActivitySpec activity) =>
        Find(holder) is { Offer.ContinuesAttempts: true } link
        && DelegationRules.HostsOf(link, Name, owner, activity).Any();

    public bool CouldHost(CampaignRecord campaign, ActivitySpec activity) => _links.Any(one =>
        one.Value.State == LinkState.Connected
        && DelegationRules.GetRefusalReason(campaign.Graph, campaign.Owner, activity, one.Key) is null
        && DelegationRules.HostsOf(one.Value, Name, campaign.Owner, activity).Any());

    /// <summary>
    /// Who checks an earlier result: its site, unless nothing there matters to it. A member may check only a result
    /// that was brought home, because a site could otherwise obtain any content by naming its digest as an output.
    /// </summary>
    public MemberKey? CheckerOf(CampaignRecord campaign, int index, Member? member)
    {
        ReuseCheck check = campaign.Reuse.CheckOf(index)!;
        if (check.Origin.Producer.Site is not { } site)
        {
            return member?.Key;
        }

        ActivitySpec spec = campaign.Graph.Activities[index];
        MemberKey? here = check.Origin.Provenance.IsAtHome ? member?.Key : null;
        MemberKey? there = Find(site) is { State: LinkState.Connected or LinkState.Unreachable } link
            && link.Offer.ContinuesAttempts && !check.Tried.Contains(link.Holder.Agent)
            && DelegationRules.GetRefusalReason(campaign.Graph, campaign.Owner, spec, site) is null
            // A repeatable result is not worth a wait for the link, or for the next hour.
            && (!check.Candidate.ChecksHost || link is { State: LinkState.Connected, Offer.IsHourUsedUp: false })
                ? link.Holder : null;
        bool dependsOnSite = check.Origin.Provenance.Host is not null
            || spec.Inputs.Any(input => Provenance.IsOutside(input) && !Delegation.Provides(input, site));
        return dependsOnSite ? there : here ?? there;
    }
}
