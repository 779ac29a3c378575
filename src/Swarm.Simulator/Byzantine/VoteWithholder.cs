using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Sends neither its own votes nor collected ones.</summary>
internal sealed class VoteWithholder : IByzantineBehaviour
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message) =>
        message.Message is PeerMessage.VoteCast or PeerMessage.PreparesCollected ? [] : [message];
}
