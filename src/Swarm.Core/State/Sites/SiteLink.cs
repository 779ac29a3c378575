using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Sites;

/// <summary>A link to another site, as this site's log shows it.</summary>
/// <param name="Site">The other site's name.</param>
/// <param name="Since">The sequence number of the entry that made the link.</param>
/// <param name="Dials">Whether this site opens the connection.</param>
/// <param name="Addresses">Where the inviting site is reached.</param>
/// <param name="Terms">What this site grants.</param>
/// <param name="Trust">The other site's trust list.</param>
public sealed record SiteLink(
    string Site, ulong Since, bool Dials, IReadOnlyList<string> Addresses, SiteTerms Terms, SiteTrust Trust)
{
    public LinkState State { get; init; } = LinkState.Unreachable;

    /// <summary>The member that has the connection, or had it last; default if none has.</summary>
    public MemberKey Gateway { get; init; }

    /// <summary>When a gateway last reported hearing from it, in broker time; 0 if none has.</summary>
    public long HeardMicros { get; init; }

    /// <summary>When it became unreachable, in broker time.</summary>
    public long LostMicros { get; init; }

    /// <summary>Its last summary of capabilities.</summary>
    public SiteOffer Offer { get; init; } = SiteOffer.None;

    /// <summary>Its last summary of load.</summary>
    public SiteLoad Load { get; init; }

    /// <summary>
    /// The hour in which it last delegated to this site, and how many activities it delegated in that hour.
    /// </summary>
    public (long Hour, int Count) Accepted { get; init; }

    /// <summary>What holds its attempts. A later link of the same name holds none of them.</summary>
    public MemberKey Holder => new(AgentId.OfSite(Site), new Incarnation(Since));

    /// <summary>When its work is taken back if it stays unreachable, in broker time.</summary>
    public long ReclaimAtMicros => LostMicros + Terms.ReclaimMicros;

    /// <summary>Whether a member has the connection.</summary>
    public bool IsServedBy(MemberKey member) => State == LinkState.Connected && Gateway == member;
}
