using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Proposes malformed rings, or misstates their diameter.</summary>
/// <param name="kind">The kind of defect.</param>
internal sealed class FalseRings(string kind) : IByzantineBehaviour
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Rewrite(SimProcess sender, Effect.Send message)
    {
        yield return message.Message is PeerMessage.RingsProposed proposed
            ? message with { Message = new PeerMessage.RingsProposed(Falsify(proposed.Rings)) }
            : message;
    }

    private RingProposal Falsify(RingProposal rings)
    {
        IReadOnlyList<int> first = rings.Rings[0];
        return kind switch
        {
            "missing" => rings with { Rings = [[.. first.Skip(1)], .. rings.Rings.Skip(1)] },
            "doubled" => rings with { Rings = [[first[1], .. first.Skip(1)], .. rings.Rings.Skip(1)] },
            "foreign" => rings with { Rings = [[first.Count, .. first.Skip(1)], .. rings.Rings.Skip(1)] },
            "absurd" => rings with { Diameter = 1 },
            _ => rings with { Rings = [.. rings.Rings.Select(ring => ring.Order().ToArray())] },
        };
    }
}
