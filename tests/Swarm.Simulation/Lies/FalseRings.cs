using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Proposes malformed rings, or misstates their diameter.</summary>
/// <param name="kind">The kind of defect.</param>
internal sealed class FalseRings(string kind) : ILie
{
    /// <inheritdoc/>
    public IEnumerable<Effect.Send> Tell(SimProcess liar, Effect.Send word)
    {
        yield return word.Message is PeerMessage.RingsProposed proposed
            ? word with { Message = new PeerMessage.RingsProposed(Spoil(proposed.Rings)) }
            : word;
    }

    private RingProposal Spoil(RingProposal rings)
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
