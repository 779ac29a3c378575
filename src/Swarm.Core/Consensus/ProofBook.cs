using Swarm.Core.Membership;

namespace Swarm.Core.Consensus;

/// <summary>
/// Holds equivocation proofs until they are in the log. Several members may find the same proof, so they append after a
/// delay by rank and usually only one does.
/// </summary>
internal sealed class ProofBook(CoreSettings settings, LogFold fold, AppendTable appends)
{
    private readonly SortedDictionary<AgentId, (Contradiction Proof, Instant Since, int Rank)> _proofs = [];

    /// <summary>Collects the proofs that a round found.</summary>
    internal void Take(Round round, MemberKey self, Instant now)
    {
        foreach (Contradiction proof in round.TakeContradictions())
        {
            Keep(proof, round.Committee.RankOf(self), now);
        }
    }

    /// <summary>Adds a proof, with this member's rank in the committee.</summary>
    internal void Keep(Contradiction proof, int rank, Instant now) =>
        _proofs.TryAdd(proof.First.Voter.Agent, (proof, now, rank));

    /// <summary>Appends the proofs that are due, and drops those that the log already has or would ignore.</summary>
    internal void Publish(Instant now, Outbox outbox)
    {
        foreach ((AgentId agent, (Contradiction proof, Instant since, int rank)) in _proofs.ToArray())
        {
            if (fold.Views.Bars.WhyNot(proof) is not null)
            {
                _proofs.Remove(agent);
            }
            else if (now.Since(since) >= rank * settings.AppendRankMicros)
            {
                appends.TryAppend(
                    new AppendKey(AppendPurpose.Proof, About: agent), new PoolEvent.MemberBarred(proof), now, outbox);
            }
        }
    }
}
