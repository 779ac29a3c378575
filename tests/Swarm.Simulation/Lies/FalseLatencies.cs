using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Reports minimal latencies to all members, to attract gossip traffic.</summary>
internal sealed class FalseLatencies : ILie
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        yield return word.Message is PeerMessage.LatencyReport told
            ? word with { Message = told with { Micros = [.. told.Micros.Select(_ => 50)] } }
            : word;
    }
}
