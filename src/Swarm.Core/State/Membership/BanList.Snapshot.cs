using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Membership;

internal sealed partial class BanList
{
    internal void Save(SnapshotWriter to) => to
        .AddSorted(_proofs, (agent, proof) => to.Add(agent).AddVote(proof.First).AddVote(proof.Second))
        .AddSorted(_evicted, (agent, reason) => to.Add(agent).Add(reason))
        .AddSorted(_clearedIn, (agent, epoch) => to.Add(agent).Add(epoch))
        .AddSorted(_lastRequestMicros, (agent, micros) => to.Add(agent).Add(micros));

    internal void Load(SnapshotReader from)
    {
        from.Each(() => _proofs.Add(from.Agent(), new EquivocationProof(from.Vote(), from.Vote())));
        from.Each(() => _evicted.Add(from.Agent(), from.Text()));
        from.Each(() => _clearedIn.Add(from.Agent(), from.Int64()));
        from.Each(() => _lastRequestMicros.Add(from.Agent(), from.Int64()));
    }
}
