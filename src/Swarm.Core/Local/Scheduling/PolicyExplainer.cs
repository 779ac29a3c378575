using Swarm.Core.Policies;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Policy;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>Says what the weighted, llm and bandit policies have decided about an activity.</summary>
internal static class PolicyExplainer
{
    private const int MaxAgents = 5;

    internal static IEnumerable<string> Explain(
        ReplicatedState state, QueuePlanner planner, CampaignRecord campaign, int index, long brokerMicros)
    {
        ActivityId id = new(campaign.Graph.Id, index);
        AdviceHistory history = state.SharedPolicy.Advice;
        if (history.Decisions.LastOrDefault(one => one.Advice.Activity == id) is { Advice: var advice } last)
        {
            yield return $"the model advised '{advice.Action.ToString().ToLowerInvariant()}' "
                + $"{Math.Max(0, brokerMicros - last.BrokerMicros) / 1_000_000} s ago: {advice.Reason}";
        }

        if (campaign.Activities[index].State != ActivityState.Queued)
        {
            yield break;
        }

        if (state.SharedPolicy.Kind == PolicyKind.Llm && !history.CurrentAt(brokerMicros).Any())
        {
            yield return "the queue is in the default order: "
                + (history.Problem.Length > 0 ? history.Problem : "there is no current advice from the model");
        }

        if (planner.Find(id) is { } planned)
        {
            yield return $"the weighted policy plans to start it on {planned.Agent} in about "
                + $"{Math.Max(0, planned.StartMicros - brokerMicros + 999_999) / 1_000_000} s";
        }

        foreach (Member member in state.View.Members
            .Where(member => BanditRules.StandingOf(state, campaign, index, member.Agent, brokerMicros)
                == AgentStanding.Avoided)
            .Take(MaxAgents))
        {
            int chance = 1000 - BanditRules.FailurePermille(state, campaign, index, member.Agent, brokerMicros);
            yield return $"the bandit policy avoids {member.Agent} for now: it estimates a {chance / 10} % chance of "
                + "success there";
        }
    }
}
