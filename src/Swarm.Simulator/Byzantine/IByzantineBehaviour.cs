using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Rewrites the outgoing messages of a Byzantine agent, whose core is the unmodified honest one.</summary>
internal interface IByzantineBehaviour
{
    /// <summary>Returns the messages to send instead: the same, others, more, or none.</summary>
    IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message);

    /// <summary>How long it holds back its own proposals.</summary>
    long ProposalDelayMicros => 0;

    /// <summary>Replaces a new batch before it is signed, so that its own core adopts it too.</summary>
    Batch Alter(SimProcess proposer, Slot slot, Batch batch) => batch;

    /// <summary>Observes a message that the agent receives.</summary>
    void OnReceived(SimProcess sender, PeerMessage message)
    {
    }
}
