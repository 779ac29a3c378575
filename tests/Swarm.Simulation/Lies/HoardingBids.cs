using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Bids zero cost after a short wait but never offers capacity, so that proposers wait for it.</summary>
internal sealed class HoardingBids : ILie
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        yield return word.Message is PeerMessage.BidSubmitted made
            ? word with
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
            : word;
    }
}
