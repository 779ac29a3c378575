using Swarm.Core.Messages;

namespace Swarm.Simulation.ModelChecking;

/// <summary>
/// Merges states by delivering at once the messages that can no longer matter to a member: prepares for a batch that it
/// has committed or for past ballots, and ballot changes for a ballot in which it will not propose again. A message
/// that does cause output is not delivered.
/// </summary>
internal sealed class ObsoleteMessageReducer(CommitteeFixture committees, MessageTable vocabulary)
{
    /// <summary>The member's state after those messages.</summary>
    internal int Settle(MemberStateSpace locals, int rank, int state, int[] sent)
    {
        ReplicaState now = locals[state];
        foreach (int id in sent)
        {
            if (vocabulary.Messages[id].From != rank && IsObsolete(vocabulary.Messages[id].Message, now, rank, sent))
            {
                (int next, int[] answer) = locals.Step(state, id);
                state = answer.Length == 0 ? next : state;
            }
        }

        return state;
    }

    private bool IsObsolete(PeerMessage message, ReplicaState now, int rank, int[] sent) => message switch
    {
        PeerMessage.VoteCast { Vote: { Phase: VotePhase.Prepare } vote } =>
            vote.Ballot < now.Ballot || HasCommitted(rank, vote.Ballot, vote.Batch, sent),
        PeerMessage.BallotChanged { Change: { } change } => change.Ballot == now.Ballot
            && (now.HasProposed || committees.Committee.Proposer(change.Ballot) != committees.At(rank)),
        _ => false,
    };

    private bool HasCommitted(int rank, int ballot, Digest batch, int[] sent)
    {
        foreach (int id in sent)
        {
            if (vocabulary.Messages[id].From == rank
                && vocabulary.Messages[id].Message is PeerMessage.VoteCast { Vote: { Phase: VotePhase.Commit } vote }
                && vote.Ballot == ballot && vote.Batch == batch)
            {
                return true;
            }
        }

        return false;
    }
}
