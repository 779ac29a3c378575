using Swarm.Core;
using Swarm.Core.Membership;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control;

/// <summary>Builds the list of the swarm's agents and their states, as seen by this agent.</summary>
internal sealed class AgentEntries(CoreReading reading, AgentId self, Instant now)
{
    /// <summary>How long departed agents and silent joiners stay in the list: 10 minutes.</summary>
    internal const long ShownMicros = 600_000_000;

    /// <summary>
    /// Lists members, then joiners, then departed agents. Banned agents are listed until they are pardoned.
    /// </summary>
    /// <param name="all">Whether to include agents that departed long ago.</param>
    internal IEnumerable<V1.AgentEntry> List(bool all)
    {
        foreach (Member member in reading.View.Members)
        {
            yield return Describe(member, StateOf(member), reading.Liveness(member.Agent, now));
        }

        foreach (Member member in reading.Candidates.Where(member => reading.View.Find(member.Agent) is null))
        {
            (long SilentMicros, long) liveness = reading.Liveness(member.Agent, now);
            if (all || liveness.SilentMicros <= ShownMicros)
            {
                yield return Describe(member, StateOf(member), liveness);
            }
        }

        foreach (Departure gone in reading.Departures.Where(gone => reading.View.Find(gone.Member.Agent) is null))
        {
            long silentMicros = Math.Max(0, reading.EstimateBrokerMicros(now) - gone.BrokerMicros);
            if (all || silentMicros <= ShownMicros || IsBarred(gone.Member))
            {
                string state = reading.WhyEvicted(gone.Member.Agent) is not null ? "evicted"
                    : IsBarred(gone.Member) ? "barred"
                    : gone.HasLeft ? "left" : "lost";
                yield return Describe(gone.Member, state, (silentMicros, 0));
            }
        }
    }

    // An agent that announced its departure stays in the view until the next one, but is shown as left.
    private string StateOf(Member member) =>
        member.Agent == self ? "self"
            : reading.WhyEvicted(member.Agent) is not null ? "evicted"
            : IsBarred(member) ? "barred"
            : reading.Departures.Any(gone => gone.HasLeft && gone.Member.Key == member.Key) ? "left"
            : (reading.View.Has(member.Key), reading.IsSuspected(member.Agent, now)) switch
            {
                (true, false) => "member",
                (true, true) => "suspected",
                (false, false) => "joining",
                (false, true) => "lost",
            };

    private bool IsBarred(Member member) => reading.ProofAgainst(member.Agent) is not null;

    private string WhyShutOut(AgentId agent) => reading.WhyEvicted(agent)
        ?? (reading.ProofAgainst(agent) is { First: var first, Second: var second }
            ? $"signed both {first.Batch.Short} and {second.Batch.Short} for slot {first.Slot}, ballot {first.Ballot}"
            : "");

    private V1.AgentEntry Describe(Member member, string state, (long SilentMicros, long RoundTripMicros) liveness)
    {
        V1.AgentEntry entry = new()
        {
            Agent = member.Agent.Text,
            Incarnation = member.Key.Incarnation.Sequence,
            Endpoint = member.Endpoint,
            State = state,
            Why = WhyShutOut(member.Agent),
            RoundTripMicros = liveness.RoundTripMicros,
            SilentMicros = liveness.SilentMicros,
            Offered = ModelCodec.Encode(member.Capabilities.Resources),
            SpeedPermille = member.Capabilities.SpeedPermille,
            Holding = reading.HeldBy(member.Key),
        };
        entry.Observers.AddRange(
            reading.View.Has(member.Key) ? reading.ObserversOf(member.Agent).Select(agent => agent.Text) : []);
        entry.Plugins.AddRange(member.Capabilities.Plugins);
        entry.Tags.AddRange(member.Capabilities.Tags);
        entry.Aliases.AddRange(member.Capabilities.Aliases);
        return entry;
    }
}
