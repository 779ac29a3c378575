using Swarm.Core.Messages;

namespace Swarm.Simulation.Exploring;

/// <summary>
/// Merges states by delivering at once the messages that can no longer matter to a member: prepares for a batch that it
/// has committed or for past ballots, and ballot changes for a ballot in which it will not propose again. A message
/// that does cause output is not delivered.
/// </summary>
internal sealed class Settling(Committees committees, Vocabulary vocabulary)
{
    /// <summary>The member's state after those messages.</summary>
    internal int Settle(Locals locals, int rank, int state, int[] said)
    {
        Local now = locals[state];
        foreach (int word in said)
        {
            if (vocabulary.Words[word].From != rank && IsOver(vocabulary.Words[word].Message, now, rank, said))
            {
                (int next, int[] answer) = locals.Step(state, word);
                state = answer.Length == 0 ? next : state;
            }
        }

        return state;
    }

    private bool IsOver(PeerMessage message, Local now, int rank, int[] said) => message switch
    {
        PeerMessage.VoteCast { Vote: { Phase: VotePhase.Prepare } vote } =>
            vote.Ballot < now.Ballot || HasCommitted(rank, vote.Ballot, vote.Batch, said),
        PeerMessage.BallotChanged { Change: { } change } => change.Ballot == now.Ballot
            && (now.HasProposed || committees.Committee.Proposer(change.Ballot) != committees.At(rank)),
        _ => false,
    };

    private bool HasCommitted(int rank, int ballot, Digest batch, int[] said)
    {
        foreach (int word in said)
        {
            if (vocabulary.Words[word].From == rank
                && vocabulary.Words[word].Message is PeerMessage.VoteCast { Vote: { Phase: VotePhase.Commit } vote }
                && vote.Ballot == ballot && vote.Batch == batch)
            {
                return true;
            }
        }

        return false;
    }
}
