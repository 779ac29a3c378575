using Swarm.Core.Messages;

namespace Swarm.Core.Verification;

/// <summary>
/// Counts verified commit votes, so that votes beyond a quorum need no verification. A counted voter's repeat is still
/// let through, because its first vote may have been lost after verification.
/// </summary>
public sealed class CommitTally
{
    private const int Capacity = 256;

    private readonly Dictionary<(Slot Slot, int Ballot, Digest Batch), List<AgentId>> _voters = [];
    private readonly Queue<(Slot Slot, int Ballot, Digest Batch)> _order = new();

    /// <summary>
    /// Whether a quorum of other members has already cast this commit vote. The vote need not be verified.
    /// </summary>
    public bool IsSurplus(SignedVote vote, KeyTable keys) =>
        vote.Phase == VotePhase.Commit
        && keys.CommitteeOf(vote.Slot) is { } committee
        && _voters.TryGetValue(KeyOf(vote), out List<AgentId>? voters)
        && voters.Count >= committee.Quorum.Size
        && !voters.Contains(vote.Voter.Agent);

    /// <summary>Counts a vote that was verified or cast locally.</summary>
    public void Add(SignedVote vote)
    {
        if (vote.Phase != VotePhase.Commit)
        {
            return;
        }

        if (!_voters.TryGetValue(KeyOf(vote), out List<AgentId>? voters))
        {
            if (_order.Count >= Capacity)
            {
                _voters.Remove(_order.Dequeue());
            }

            _order.Enqueue(KeyOf(vote));
            _voters[KeyOf(vote)] = voters = [];
        }

        if (!voters.Contains(vote.Voter.Agent))
        {
            voters.Add(vote.Voter.Agent);
        }
    }

    private static (Slot Slot, int Ballot, Digest Batch) KeyOf(SignedVote vote) => (vote.Slot, vote.Ballot, vote.Batch);
}
