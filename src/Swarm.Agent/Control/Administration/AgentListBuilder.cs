using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Builds the list of the swarm's agents and their states, as seen by this agent.</summary>
internal sealed class AgentListBuilder(CoreQueries queries, AgentId self, Instant now)
{
    /// <summary>How long departed agents and silent joiners stay in the list: 10 minutes.</summary>
    internal const long ShownMicros = 600_000_000;

    private readonly ILookup<AgentId, long> _leases = queries.Leases.ToLookup(one => one.Agent, one => one.UntilMicros);

    /// <summary>
    /// Lists members, then joiners, then departed agents. Banned agents are listed until they are pardoned.
    /// </summary>
    /// <param name="all">Whether to include agents that departed long ago.</param>
    internal IEnumerable<V1.AgentEntry> List(bool all)
    {
        foreach (Member member in queries.View.Members)
        {
            yield return Describe(member, StateOf(member), queries.Liveness(member.Agent, now));
        }

        foreach (Member member in queries.Candidates.Where(member => queries.View.Find(member.Agent) is null))
        {
            (long SilentMicros, long) liveness = queries.Liveness(member.Agent, now);
            if (all || liveness.SilentMicros <= ShownMicros || _leases.Contains(member.Agent))
            {
                yield return Describe(member, StateOf(member), liveness);
            }
        }

        foreach (Departure gone in queries.Departures.Where(gone => queries.View.Find(gone.Member.Agent) is null))
        {
            long silentMicros = Math.Max(0, queries.EstimateBrokerMicros(now) - gone.BrokerMicros);
            if (all || silentMicros <= ShownMicros || IsBarred(gone.Member) || _leases.Contains(gone.Member.Agent))
            {
                string state = queries.GetEvictionReason(gone.Member.Agent) is not null ? "evicted"
                    : IsBarred(gone.Member) ? "barred"
                    : gone.HasLeft ? "left" : "lost";
                yield return Describe(gone.Member, state, (silentMicros, 0));
            }
        }
    }

    // An agent that announced its departure stays in the view until the next one, but is shown as left.
    private string StateOf(Member member) =>
        member.Agent == self ? "self"
            : queries.GetEvictionReason(member.Agent) is not null ? "evicted"
            : IsBarred(member) ? "barred"
            : queries.Departures.Any(gone => gone.HasLeft && gone.Member.Key == member.Key) ? "left"
            : (queries.View.Has(member.Key), queries.IsSuspected(member.Agent, now)) switch
            {
                (true, false) => "member",
                (true, true) => "suspected",
                (false, false) => "joining",
                (false, true) => "lost",
            };

    private bool IsBarred(Member member) => queries.ProofAgainst(member.Agent) is not null;

    private string GetReason(AgentId agent) => queries.GetEvictionReason(agent)
        ?? (queries.ProofAgainst(agent) is { First: var first, Second: var second }
            ? $"signed both {first.Batch.Short} and {second.Batch.Short} for slot {first.Slot}, ballot {first.Ballot}"
            : _leases.Contains(agent) ? LeaseNote.Of(_leases[agent].Max())
            : queries.ShareViolations(now).FirstOrDefault(one => one.Proposer.Agent == agent) is { } excess
                ? $"assigned itself {excess.Ignored} activities beyond its share in slot {excess.Slot}"
                : "");

    private V1.AgentEntry Describe(Member member, string state, (long SilentMicros, long RoundTripMicros) liveness)
    {
        V1.AgentEntry entry = new()
        {
            Agent = member.Agent.Text,
            Incarnation = member.Key.Incarnation.Sequence,
            Endpoint = member.Endpoint,
            State = state,
            Why = GetReason(member.Agent),
            RoundTripMicros = liveness.RoundTripMicros,
            SilentMicros = liveness.SilentMicros,
            Offered = ModelCodec.Encode(member.Capabilities.Resources),
            SpeedPermille = member.Capabilities.SpeedPermille,
            Holding = Math.Max(queries.HeldBy(member.Key), _leases[member.Agent].Count()),
        };
        entry.Observers.AddRange(
            queries.View.Has(member.Key) ? queries.ObserversOf(member.Agent).Select(agent => agent.Text) : []);
        entry.Plugins.AddRange(member.Capabilities.Plugins);
        entry.Tags.AddRange(member.Capabilities.Tags);
        entry.Aliases.AddRange(member.Capabilities.Aliases);
        return entry;
    }
}
