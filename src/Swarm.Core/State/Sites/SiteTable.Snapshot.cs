using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Sites;

internal sealed partial class SiteTable
{
    internal void Save(SnapshotWriter to) => to.Add(Name).Add(_lastRequestMicros)
        .AddEach(Invitations, one => Add(to.Add(one.Site).Add(one.Pin).Add(one.ExpiresMicros), one.Terms)
            .Add(one.Addresses))
        .AddEach(Links, link => AddLeases(AddLaterFields(Add(to, link), link.Offer), _work[link.Site])
            .AddEach(_work[link.Site].Delegated, activity => to.Add(activity))
            .AddEach(_work[link.Site].Hosted, campaign => to.Add(campaign)));

    internal void Load(SnapshotReader from)
    {
        (Name, _lastRequestMicros) = (from.Text(), from.Int64());
        from.Each(() =>
        {
            SiteInvitation one = new(from.Text(), from.Digest(), from.Int64(), Terms(from), from.Texts());
            _invitations.Add(one.Site, one);
        });
        from.Each(() =>
        {
            SiteLink link = Link(from);
            Set(ledger.Protocol < ProtocolVersion.ContinuedDelegations ? link
                : link with { Offer = link.Offer with { Protocol = from.Int32(), IsHourUsedUp = from.Flag() } });
            SiteWork work = _work[link.Site] = new SiteWork();
            if (ledger.Protocol >= ProtocolVersion.Leases)
            {
                from.Each(() => work.MovableSince.Add(from.Activity(), from.Int64()));
            }

            work.Delegated.UnionWith(from.List(from.Activity));
            work.Hosted.UnionWith(from.List(from.Campaign));
        });
    }

    private SnapshotWriter AddLeases(SnapshotWriter to, SiteWork work) => ledger.Protocol < ProtocolVersion.Leases
        ? to : to.AddSorted(work.MovableSince, (activity, micros) => to.Add(activity).Add(micros));

    private SnapshotWriter AddLaterFields(SnapshotWriter to, SiteOffer offer) =>
        ledger.Protocol < ProtocolVersion.ContinuedDelegations ? to : to.Add(offer.Protocol).Add(offer.IsHourUsedUp);

    private static SnapshotWriter Add(SnapshotWriter to, SiteTerms terms) =>
        to.Add(terms.MilliCores).Add(terms.PerHour).Add(terms.InputBytes).Add(terms.ReclaimMicros);

    private static SiteTerms Terms(SnapshotReader from) => new(from.Int32(), from.Int32(), from.Int64(), from.Int64());

    private static SnapshotWriter Add(SnapshotWriter to, SiteLink link) =>
        Add(to.Add(link.Site).Add(link.Since).Add(link.Dials).Add(link.Addresses), link.Terms)
            .Add(link.Trust.List).Add(link.Trust.Version).AddEach(link.Trust.Roots, root => to.Add(root))
            .Add((int)link.State).Add(link.Gateway).Add(link.HeardMicros).Add(link.LostMicros)
            .AddEach(link.Offer.Agents, one => to.Add(one.Agent).AddCapabilities(one.Capabilities))
            .Add(link.Offer.QuotaMilliCores).Add(link.Offer.Addresses)
            .Add(link.Load.FreeMilliCores).Add(link.Load.RoundTripMicros).Add(link.Load.BytesPerSecond)
            .Add(link.Accepted.Hour).Add(link.Accepted.Count);

    private static SiteLink Link(SnapshotReader from) => new(
        from.Text(), from.UInt64(), from.Flag(), from.Texts(), Terms(from),
        new SiteTrust(from.Text(), from.Int64(), from.List(from.Digest)))
    {
        State = (LinkState)from.Int32(),
        Gateway = from.Key(),
        HeardMicros = from.Int64(),
        LostMicros = from.Int64(),
        Offer = new SiteOffer(from.List(() => (from.Agent(), from.Capabilities())), from.Int32(), from.Texts()),
        Load = new SiteLoad(from.Int32(), from.Int64(), from.Int64()),
        Accepted = (from.Int64(), from.Int32()),
    };
}
