using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Core.State.Membership;

/// <summary>
/// The agents that are banned for equivocation or evicted by an operator. From the next view on, a banned agent is on
/// no committee and an evicted agent is not a member, until an operator clears it.
/// </summary>
internal sealed partial class BanList
{
    private readonly SortedDictionary<AgentId, EquivocationProof> _proofs = [];
    private readonly SortedDictionary<AgentId, string> _evicted = [];
    private readonly SortedDictionary<AgentId, long> _clearedIn = [];
    private readonly SortedDictionary<AgentId, long> _lastRequestMicros = [];

    /// <summary>The banned agents, sorted by name.</summary>
    internal IEnumerable<AgentId> Agents => _proofs.Keys;

    /// <summary>Whether an agent is banned.</summary>
    internal bool Has(AgentId agent) => _proofs.ContainsKey(agent);

    /// <summary>The proof for which an agent is banned; null if it is not.</summary>
    internal EquivocationProof? ProofAgainst(AgentId agent) => _proofs.GetValueOrDefault(agent);

    /// <summary>Why a proof is invalid or obsolete; null if it bans the agent.</summary>
    internal string? ValidateProof(EquivocationProof proof)
    {
        AgentId agent = proof.First.Voter.Agent;
        return proof.Problem
            ?? (Has(agent) ? $"{agent} is already barred"
                : proof.First.Slot.Epoch <= _clearedIn.GetValueOrDefault(agent) ? $"{agent} was cleared since" : null);
    }

    /// <summary>Applies a proof whose signatures were verified.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Ban(EquivocationProof proof)
    {
        string? problem = ValidateProof(proof);
        if (problem is null)
        {
            _proofs[proof.First.Voter.Agent] = proof;
        }

        return problem;
    }

    /// <summary>The reason for an agent's eviction; null if it is not evicted.</summary>
    internal string? GetEvictionReason(AgentId agent) => _evicted.GetValueOrDefault(agent);

    /// <summary>Applies an operator's eviction.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Evict(LogEntry.MemberEvicted evicted) => ApplyRequest(
        evicted.Requester,
        evicted.Agent,
        _evicted.ContainsKey(evicted.Agent) ? $"{evicted.Agent} is already evicted" : null,
        () => _evicted.Add(evicted.Agent, evicted.Reason));

    /// <summary>Lifts a ban or an eviction. Votes signed up to this epoch no longer count as evidence.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Clear(LogEntry.MemberCleared cleared, long epoch)
    {
        AgentId agent = cleared.Agent;
        bool isExcluded = Has(agent) || _evicted.ContainsKey(agent);
        return ApplyRequest(
            cleared.Requester, agent, isExcluded ? null : $"{agent} is neither barred nor evicted", () =>
        {
            _proofs.Remove(agent);
            _evicted.Remove(agent);
            _clearedIn[agent] = epoch;
        });
    }

    private string? ApplyRequest(Requester requester, AgentId agent, string? problem, Action change)
    {
        problem ??= requester.User.VerificationError is { } error
            ? $"the requester's identity could not be verified ({error})"
            : !requester.User.IsInGroup(CampaignOwner.Operators) ? $"{requester.User} is not an operator"
            : requester.IsAfter(_lastRequestMicros.GetValueOrDefault(agent)) ? null
            : "a newer request was already applied";
        if (problem is null)
        {
            _lastRequestMicros[agent] = Math.Max(_lastRequestMicros.GetValueOrDefault(agent), requester.AtMicros);
            change();
        }

        return problem;
    }
}
