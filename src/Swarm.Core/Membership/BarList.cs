using Swarm.Core.Authorisation;
using Swarm.Core.Consensus;

namespace Swarm.Core.Membership;

/// <summary>
/// The agents that are banned for equivocation or evicted by an operator. From the next view on, a banned agent is on
/// no committee and an evicted agent is not a member, until an operator clears it.
/// </summary>
internal sealed class BarList
{
    private readonly SortedDictionary<AgentId, Contradiction> _proofs = [];
    private readonly SortedDictionary<AgentId, string> _evicted = [];
    private readonly SortedDictionary<AgentId, long> _clearedIn = [];
    private readonly SortedDictionary<AgentId, long> _orderedMicros = [];

    /// <summary>The banned agents, sorted by name.</summary>
    internal IEnumerable<AgentId> Agents => _proofs.Keys;

    /// <summary>Whether an agent is banned.</summary>
    internal bool Has(AgentId agent) => _proofs.ContainsKey(agent);

    /// <summary>The proof for which an agent is banned; null if it is not.</summary>
    internal Contradiction? ProofAgainst(AgentId agent) => _proofs.GetValueOrDefault(agent);

    /// <summary>Why a proof is invalid or obsolete; null if it bans the agent.</summary>
    internal string? WhyNot(Contradiction proof)
    {
        AgentId agent = proof.First.Voter.Agent;
        return proof.Problem
            ?? (Has(agent) ? $"{agent} is already barred"
                : proof.First.Slot.Epoch <= _clearedIn.GetValueOrDefault(agent) ? $"{agent} was cleared since" : null);
    }

    /// <summary>Applies a proof whose signatures were verified.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Bar(Contradiction proof)
    {
        string? problem = WhyNot(proof);
        if (problem is null)
        {
            _proofs[proof.First.Voter.Agent] = proof;
        }

        return problem;
    }

    /// <summary>The reason for an agent's eviction; null if it is not evicted.</summary>
    internal string? WhyEvicted(AgentId agent) => _evicted.GetValueOrDefault(agent);

    /// <summary>Applies an operator's eviction.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Evict(PoolEvent.MemberEvicted evicted) => Take(
        evicted.Asker,
        evicted.Agent,
        _evicted.ContainsKey(evicted.Agent) ? $"{evicted.Agent} is already evicted" : null,
        () => _evicted.Add(evicted.Agent, evicted.Reason));

    /// <summary>Lifts a ban or an eviction. Votes signed up to this epoch no longer count as evidence.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Clear(PoolEvent.MemberCleared cleared, long epoch)
    {
        AgentId agent = cleared.Agent;
        bool isShut = Has(agent) || _evicted.ContainsKey(agent);
        return Take(cleared.Asker, agent, isShut ? null : $"{agent} is neither barred nor evicted", () =>
        {
            _proofs.Remove(agent);
            _evicted.Remove(agent);
            _clearedIn[agent] = epoch;
        });
    }

    private string? Take(Asker asker, AgentId agent, string? problem, Action change)
    {
        problem ??= asker.Who.Doubt is { } doubt ? $"the requester's identity could not be verified ({doubt})"
            : !asker.Who.IsOf(CampaignOwner.Operators) ? $"{asker.Who} is not an operator"
            : asker.IsAfter(_orderedMicros.GetValueOrDefault(agent)) ? null
            : "a newer request was already applied";
        if (problem is null)
        {
            _orderedMicros[agent] = Math.Max(_orderedMicros.GetValueOrDefault(agent), asker.AtMicros);
            change();
        }

        return problem;
    }
}
