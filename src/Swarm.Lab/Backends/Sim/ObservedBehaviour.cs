using Swarm.Core.Messages;
using Swarm.Simulation.Byzantine;
using Swarm.Simulation.World;

namespace Swarm.Lab.Backends.Sim;

/// <summary>Counts the messages and batches that a Byzantine behaviour really changes.</summary>
internal sealed class ObservedBehaviour(IByzantineBehaviour inner) : IByzantineBehaviour
{
    internal long Altered { get; private set; }

    public long ProposalDelayMicros => inner.ProposalDelayMicros;

    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        Effect.Send[] sent = [.. inner.Rewrite(sender, message)];
        Altered += sent is [{ } only] && only == message ? 0 : 1;
        return sent;
    }

    public Batch Alter(SimProcess proposer, Slot slot, Batch batch)
    {
        Batch altered = inner.Alter(proposer, slot, batch);
        Altered += altered.Items.SequenceEqual(batch.Items) ? 0 : 1;
        return altered;
    }

    public void OnReceived(SimProcess sender, PeerMessage message) => inner.OnReceived(sender, message);
}
