using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>What the ledger's rules need to know about linked sites.</summary>
internal interface ILinkedSites
{
    /// <summary>Whether the holder of an attempt is a site that would continue it with these limits.</summary>
    bool WouldRun(MemberKey holder, CampaignOwner owner, ActivitySpec activity);

    /// <summary>Whether a connected site could run an activity.</summary>
    bool CouldHost(CampaignRecord campaign, ActivitySpec activity);

    /// <summary>Who checks an earlier result: a site, or the member that would check one of this site.</summary>
    MemberKey? CheckerOf(CampaignRecord campaign, int index, Member? member);
}
