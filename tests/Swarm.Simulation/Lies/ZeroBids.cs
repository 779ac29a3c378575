using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Bids zero cost and ample capacity.</summary>
internal sealed class ZeroBids : ILie
{
    private const int MuchMilliCores = 64_000;

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        yield return word.Message is PeerMessage.BidSubmitted made
            ? word with { Message = made with { Bid = Embellish(made.Bid) } }
            : word;
    }

    private static Bid Embellish(Bid bid) => bid with
    {
        BudgetMilliCores = MuchMilliCores,
        BusyMicros = [],
        Items = [.. bid.Items.Select(item => item with { MoveMicros = 0, RunMicros = 0, ShipMicros = 0 })],
    };
}
