using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Rewrites the outgoing messages of a Byzantine agent, whose core is the unmodified honest one.</summary>
internal interface ILie
{
    /// <summary>Returns the messages to send instead: the same, others, more, or none.</summary>
    IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word);

    /// <summary>Observes a message that the agent receives.</summary>
    void Hear(SimProcess liar, PeerMessage word)
    {
    }
}
