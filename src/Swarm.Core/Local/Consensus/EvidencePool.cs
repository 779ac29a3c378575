using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;

namespace Swarm.Core.Local.Consensus;

/// <summary>
/// Holds equivocation proofs until they are in the log. Several members may find the same proof, so they append after a
/// delay by rank and usually only one does.
/// </summary>
internal sealed class EvidencePool(CoreSettings settings, ReplicatedState state, AppendTracker appends)
{
    private readonly SortedDictionary<AgentId, (EquivocationProof Proof, Instant Since, int Rank)> _proofs = [];

    /// <summary>Collects the proofs that a round found.</summary>
    internal void Collect(Round round, MemberKey self, Instant now)
    {
        foreach (EquivocationProof proof in round.TakeEquivocations())
        {
            Add(proof, round.Committee.RankOf(self), now);
        }
    }

    /// <summary>Adds a proof, with this member's rank in the committee.</summary>
    internal void Add(EquivocationProof proof, int rank, Instant now) =>
        _proofs.TryAdd(proof.First.Voter.Agent, (proof, now, rank));

    /// <summary>Appends the proofs that are due, and drops those that the log already has or would ignore.</summary>
    internal void Publish(Instant now, Outbox outbox)
    {
        foreach ((AgentId agent, (EquivocationProof proof, Instant since, int rank)) in _proofs.ToArray())
        {
            if (state.Views.Bans.ValidateProof(proof) is not null)
            {
                _proofs.Remove(agent);
            }
            else if (now.Since(since) >= rank * settings.AppendRankMicros)
            {
                appends.TryAppend(
                    new AppendKey(AppendPurpose.Proof, About: agent), new LogEntry.MemberBanned(proof), now, outbox);
            }
        }
    }
}
