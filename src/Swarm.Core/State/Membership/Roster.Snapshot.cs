using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Membership;

internal sealed partial class Roster
{
    internal void Save(SnapshotWriter to, HashSet<MemberKey> written) => to.Add(Joined).AddEach(InOrder, entry => to
        .AddMemberOnce(entry.Member, written).Add(entry.Nonce).Add(entry.Protocol)
        .Add(entry.IsLeaving).Add(entry.IsRemoved).Add(entry.GoneMicros));

    internal void Load(SnapshotReader from, Dictionary<MemberKey, Member> read)
    {
        Joined = from.Int64();
        from.Each(() => Set(new Entry(from.MemberOnce(read), from.Digest(), from.Int32())
        {
            IsLeaving = from.Flag(),
            IsRemoved = from.Flag(),
            GoneMicros = from.Int64(),
        }));
    }
}
