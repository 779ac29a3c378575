using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Sends a vote in the name of every member with each of its own, signed with its own key.</summary>
internal sealed class VoteForger(ByzantineSigner signer) : IByzantineBehaviour
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        yield return message;
        if (message.Message is not PeerMessage.VoteCast cast)
        {
            yield break;
        }

        foreach (Member member in sender.Core.Queries.View.Members)
        {
            SignedVote vote = signer.Sign(sender, cast.Vote with { Voter = member.Key, Phase = VotePhase.Commit });
            yield return message with { Message = new PeerMessage.VoteCast(vote, default) };
        }
    }
}
