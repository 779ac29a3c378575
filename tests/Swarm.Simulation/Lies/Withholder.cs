using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Sends neither its own votes nor collected ones.</summary>
internal sealed class Withholder : ILie
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word) =>
        word.Message is PeerMessage.VoteCast or PeerMessage.PreparesCollected ? [] : [word];
}
