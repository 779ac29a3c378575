using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Votes normally, but sends its proposals to few members or none.</summary>
internal sealed class SilentProposer(int reachedGroups) : IByzantineBehaviour
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        bool passes = message.Message is not PeerMessage.Proposal || RecipientGroups.Of(message.To) < reachedGroups;
        return passes ? [message] : [];
    }
}
