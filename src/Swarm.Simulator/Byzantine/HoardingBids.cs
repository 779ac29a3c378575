using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Bids zero cost after a short wait but never offers capacity, so that proposers wait for it.</summary>
internal sealed class HoardingBids : IByzantineBehaviour
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        yield return message.Message is PeerMessage.BidSubmitted made
            ? message with
            {
                Message = made with
                {
                    Bid = made.Bid with
                    {
                        BudgetMilliCores = 0,
                        BusyMicros = [1, 1],
                        Items = [.. made.Bid.Items.Select(item => item with { MoveMicros = 0, ShipMicros = 0 })],
                    },
                },
            }
            : message;
    }
}
