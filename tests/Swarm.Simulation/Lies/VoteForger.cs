using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Sends a vote in the name of every member with each of its own, signed with its own key.</summary>
internal sealed class VoteForger(Pen pen) : ILie
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        yield return word;
        if (word.Message is not PeerMessage.VoteCast cast)
        {
            yield break;
        }

        foreach (Member member in liar.Core.Queries.View.Members)
        {
            SignedVote vote = pen.Sign(liar, cast.Vote with { Voter = member.Key, Phase = VotePhase.Commit });
            yield return word with { Message = new PeerMessage.VoteCast(vote, default) };
        }
    }
}
