using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Bids zero cost and ample capacity.</summary>
internal sealed class ZeroBids : IByzantineBehaviour
{
    private const int MuchMilliCores = 64_000;

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        yield return message.Message is PeerMessage.BidSubmitted made
            ? message with { Message = made with { Bid = Falsify(made.Bid) } }
            : message;
    }

    private static Bid Falsify(Bid bid) => bid with
    {
        BudgetMilliCores = MuchMilliCores,
        BusyMicros = [],
        Items = [.. bid.Items.Select(item => item with { MoveMicros = 0, RunMicros = 0, ShipMicros = 0 })],
    };
}
