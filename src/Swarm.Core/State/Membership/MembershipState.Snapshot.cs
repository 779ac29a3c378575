using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Membership;

internal sealed partial class MembershipState
{
    internal void Save(SnapshotWriter to)
    {
        ReplayLimits limits = Rules.Limits;
        HashSet<MemberKey> written = [];
        to.Add(Swarm).Add(Protocol).Add(CommonProtocol).Add(Changes).Add(RotatesProposers)
            .Add((int)Rules.Mode).Add(Rules.Seats).Add(Rules.Depth)
            .Add(limits.LossWaitMicros).Add(limits.StartWaitMicros).Add(limits.ProgressWaitMicros)
            .Add(limits.LimitGraceMicros).Add(limits.MaxSilenceMicros).Add(limits.MaxReleases).Add(limits.MaxLostAgents)
            .AddEach(_recentViews, view => to.AddView(view, written))
            .AddSorted(_claims, (sequence, claim) => to
                .Add(sequence).Add(claim.Author).Add(claim.BrokerMicros).AddEach(claim.Absent, agent => to.Add(agent)));
        Roster.Save(to, written);
        Bans.Save(to);
    }

    internal void Load(SnapshotReader from)
    {
        Dictionary<MemberKey, Member> read = [];
        (Swarm, Protocol, CommonProtocol, Changes) = (from.Digest(), from.Int32(), from.Int32(), from.Int64());
        RotatesProposers = from.Flag();
        Rules = new SwarmRules((AgreementMode)from.Int32(), from.Int32())
        {
            Depth = from.Int32(),
            Limits = new ReplayLimits(
                from.Int64(), from.Int64(), from.Int64(), from.Int64(), from.Int64(), from.Int32(), from.Int32()),
        };
        from.Each(() => SetView(from.View(read)));
        from.Each(() => _claims.Add(
            from.UInt64(), new LossClaimRecord(from.Agent(), from.Int64(), [.. from.List(from.Agent)])));
        Roster.Load(from, read);
        Bans.Load(from);
    }
}
