using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Sends an old message of its own, from any slot or ballot, with each new one.</summary>
internal sealed class Repeater : ILie
{
    private const int Kept = 64;

    private readonly Queue<PeerMessage> _old = new();

    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        yield return word;
        if (word.Message is PeerMessage.Heartbeat)
        {
            yield break;
        }

        _old.Enqueue(word.Message);
        yield return word with { Message = _old.Count > Kept ? _old.Dequeue() : _old.Peek() };
    }
}
