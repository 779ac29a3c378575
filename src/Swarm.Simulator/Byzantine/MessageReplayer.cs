using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Sends an old message of its own, from any slot or ballot, with each new one.</summary>
internal sealed class MessageReplayer : IByzantineBehaviour
{
    private const int Kept = 64;

    private readonly Queue<PeerMessage> _old = new();

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        yield return message;
        if (message.Message is PeerMessage.Heartbeat)
        {
            yield break;
        }

        _old.Enqueue(message.Message);
        yield return message with { Message = _old.Count > Kept ? _old.Dequeue() : _old.Peek() };
    }
}
