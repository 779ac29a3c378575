using Swarm.Core.Authorisation;
using Swarm.Core.Consensus;

namespace Swarm.Core.Membership;

/// <summary>
/// Who was shown to lie, and whom an operator put out. From the next view on a barred agent has no seat in committees
/// and an evicted one is no member, until an operator clears it.
/// </summary>
internal sealed class BarList
{
    private readonly SortedDictionary<AgentId, Contradiction> _proofs = [];
    private readonly SortedDictionary<AgentId, string> _evicted = [];
    private readonly SortedDictionary<AgentId, long> _clearedIn = [];
    private readonly SortedDictionary<AgentId, long> _orderedMicros = [];

    /// <summary>Who is barred, in order of their names.</summary>
    internal IEnumerable<AgentId> Agents => _proofs.Keys;

    /// <summary>Whether an agent is barred.</summary>
    internal bool Has(AgentId agent) => _proofs.ContainsKey(agent);

    /// <summary>What an agent is barred for; null when it is not.</summary>
    internal Contradiction? ProofAgainst(AgentId agent) => _proofs.GetValueOrDefault(agent);

    /// <summary>Why a proof bars nobody, or not any more; null when it does.</summary>
    internal string? WhyNot(Contradiction proof)
    {
        AgentId agent = proof.First.Voter.Agent;
        return proof.Problem
            ?? (Has(agent) ? $"{agent} is barred already"
                : proof.First.Slot.Epoch <= _clearedIn.GetValueOrDefault(agent) ? $"{agent} was cleared since" : null);
    }

    /// <summary>Folds a proof whose signatures were checked.</summary>
    /// <returns>Why it does not stand, or null.</returns>
    internal string? Bar(Contradiction proof)
    {
        string? problem = WhyNot(proof);
        if (problem is null)
        {
            _proofs[proof.First.Voter.Agent] = proof;
        }

        return problem;
    }

    /// <summary>Why an agent was put out; null when it was not.</summary>
    internal string? WhyEvicted(AgentId agent) => _evicted.GetValueOrDefault(agent);

    /// <summary>Folds an operator's order to put an agent out.</summary>
    /// <returns>Why it does not stand, or null.</returns>
    internal string? Evict(PoolEvent.MemberEvicted evicted) => Take(
        evicted.Asker,
        evicted.Agent,
        _evicted.ContainsKey(evicted.Agent) ? $"{evicted.Agent} is evicted already" : null,
        () => _evicted.Add(evicted.Agent, evicted.Reason));

    /// <summary>Folds an operator's pardon, given in an epoch: what was signed up to then is forgiven.</summary>
    /// <returns>Why it does not stand, or null.</returns>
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
        problem ??= asker.Who.Doubt is { } doubt ? $"who asks is not known ({doubt})"
            : !asker.Who.IsOf(CampaignOwner.Operators) ? $"{asker.Who} is no operator"
            : asker.IsAfter(_orderedMicros.GetValueOrDefault(agent)) ? null
            : "another order was given after this one";
        if (problem is null)
        {
            _orderedMicros[agent] = Math.Max(_orderedMicros.GetValueOrDefault(agent), asker.AtMicros);
            change();
        }

        return problem;
    }
}
