using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Reports minimal latencies to all members, to attract gossip traffic.</summary>
internal sealed class FalseLatencies : IByzantineBehaviour
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        yield return message.Message is PeerMessage.LatencyReport report
            ? message with { Message = report with { Micros = [.. report.Micros.Select(_ => 50)] } }
            : message;
    }
}
