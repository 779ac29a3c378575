using Swarm.Core.Policies;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Judges an agent by the bandit's table. Bidder and proposer both apply it, so an avoided agent does not bid, and
/// does not complain about a proposer that passes it over. Under other policies every agent is trusted.
/// </summary>
internal static class BanditRules
{
    // By how many thousandths an agent's chance of success may be below the best one's.
    private const int Margin = 200;

    /// <summary>An agent's standing for an activity, compared with the other members that would take it.</summary>
    internal static AgentStanding StandingOf(
        ReplicatedState state, CampaignRecord campaign, int index, AgentId agent, long brokerMicros)
    {
        if (state.Policy is not BanditPolicy { Outcomes: var outcomes })
        {
            return AgentStanding.Trusted;
        }

        WorkKind kind = campaign.KindOf(index);
        SuccessEstimate own = outcomes.Estimate(agent, kind, brokerMicros);
        int needed = own.Mean >= 1000 - Margin ? 0 : state.Ledger.Takers(campaign, index, brokerMicros)
            .Select(other => outcomes.Estimate(other.Agent, kind, brokerMicros).Mean - Margin).DefaultIfEmpty().Max();
        return own.Mean >= needed ? AgentStanding.Trusted
            : own.Upper >= needed && !own.IsTrialOpen ? AgentStanding.OnTrial
            : AgentStanding.Avoided;
    }

    /// <summary>The learned chance that an activity fails at an agent, in thousandths.</summary>
    internal static int FailurePermille(
        ReplicatedState state, CampaignRecord campaign, int index, AgentId agent, long brokerMicros) =>
        state.Policy is BanditPolicy bandit
            ? 1000 - bandit.Outcomes.Estimate(agent, campaign.KindOf(index), brokerMicros).Mean : 0;
}
