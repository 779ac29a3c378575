using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Votes normally, but sends its proposals to few members or none.</summary>
internal sealed class SilentProposer(int heardBy) : ILie
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        bool passes = word.Message is not PeerMessage.Proposal || Faces.Of(word.To) < heardBy;
        return passes ? [word] : [];
    }
}
