using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Broadcasts with each bid that it was passed over, so that members abandon the proposer.</summary>
internal sealed class FalseComplaints : IByzantineBehaviour
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        if (message.Message is not PeerMessage.BidSubmitted made)
        {
            return [message];
        }

        Effect.Send complaint = message with { Message = made with { IsPassedOver = true } };
        return sender.Core.Queries.View.Members
            .Where(member => member.Key != sender.Self)
            .Select((Member member) => complaint with { To = member.Agent });
    }
}
