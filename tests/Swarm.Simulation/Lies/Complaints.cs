using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Broadcasts with each bid that it was passed over, so that members abandon the proposer.</summary>
internal sealed class Complaints : ILie
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        if (word.Message is not PeerMessage.BidSubmitted made)
        {
            return [word];
        }

        Effect.Send complaint = word with { Message = made with { IsPassedOver = true } };
        return liar.Core.Queries.View.Members
            .Where(member => member.Key != liar.Self)
            .Select((Member member) => complaint with { To = member.Agent });
    }
}
