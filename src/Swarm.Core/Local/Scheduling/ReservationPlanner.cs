using Swarm.Core.Local.Runs;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Chooses the activity for which this agent reserves memory and accelerators. The bidder does this, not the proposer,
/// because the small activities that would take them come from all buckets. Cores are reserved by the proposer.
/// </summary>
/// <remarks>
/// One large activity must not drain every agent. So the agent that can start it first, by the log, reserves for the
/// first waiting activity, the next agent for the second, and so on. A reservation stays until its activity starts.
/// </remarks>
internal sealed class ReservationPlanner(
    CoreSettings settings, WorkAuthorizer authorizer, ReplicatedState state, LocalRunQueue runs, QueuePlanner planner)
{
    // A better placed agent may refuse the activity for a reason that the log does not show.
    private const long OneMoreAgentMicros = 300_000_000;

    private (ActivityId Activity, Instant Since) _firstBlocked;
    private ActivityId _reserved;

    /// <summary>The reservation of the last plan, if any.</summary>
    internal Reservation? Current { get; private set; }

    /// <summary>Plans for the current queue and runs.</summary>
    internal Reservation? Plan(AgentId self, bool acceptsWork, Instant now)
    {
        Resources offered = settings.Capabilities.Resources;
        ResourceSum free = runs.Free;
        bool isAllFree = free.MemoryBytes == offered.MemoryBytes && free.Gpus == offered.Gpus;
        Current = isAllFree || !acceptsWork || state.Policy.BindsEarly ? null : Find(self, free, now);
        _reserved = Current?.Activity ?? _reserved;
        return Current;
    }

    private Reservation? Find(AgentId self, ResourceSum free, Instant now)
    {
        long brokerMicros = state.Clock.EstimateMicros(now);
        ReadyScan scan = state.Ledger.Ready.ScanAll();
        HashSet<ActivityId> ahead = [];
        long milliCoresAhead = 0;
        long blocked = 0;
        (Resources?, Placement?, CampaignId) ranked = default;
        int rank = 0;
        foreach (ReadyActivity ready in scan.Activities.Take(BidBuilder.MaxEvaluated))
        {
            CampaignRecord campaign = state.Ledger.Find(ready.Campaign)!;
            ActivitySpec spec = campaign.Spec(ready.Index);
            if (!MayTake(campaign, ready.Index, self, brokerMicros))
            {
                continue;
            }

            if (free.CoversMemoryAndGpus(spec.Resources))
            {
                ahead.Add(ready.Activity);
                scan.Charge(campaign, ready.Index);
                scan.TakePlaces(campaign, ready.Index);
                milliCoresAhead += spec.Resources.MilliCores;
                if (milliCoresAhead > state.Ledger.Ready.Shares.Total.MilliCores)
                {
                    return null;
                }

                continue;
            }

            if (blocked == 0 && _firstBlocked.Activity != ready.Activity)
            {
                _firstBlocked = (ready.Activity, now);
            }

            if (ranked != (spec.Resources, spec.Placement, ready.Campaign))
            {
                ranked = (spec.Resources, spec.Placement, ready.Campaign);
                rank = AgentsBefore(self, campaign, ready.Index, brokerMicros);
            }

            if (ready.Activity == _reserved
                || rank <= blocked++ + (now.Since(_firstBlocked.Since) / OneMoreAgentMicros))
            {
                return new Reservation(ready.Activity, runs.TimelineAt(now).WindowFor(spec.Resources), ahead)
                {
                    Overtaking = OvertakingRule.For(state, state.View.Find(self)!, campaign.Work(ready.Index)),
                };
            }
        }

        return null;
    }

    private bool MayTake(CampaignRecord campaign, int index, AgentId self, long brokerMicros) =>
        settings.Capabilities.CanRun(self, campaign.Owner, campaign.Spec(index))
        && !state.WithWorkers(self, settings.Capabilities).Submits(campaign.Spec(index))
        && runs.Workers.SuitsAgent(campaign.Spec(index))
        && campaign.Activities[index].RemainingBackoffMicros(brokerMicros) == 0
        && IsEligible(campaign, index, self, brokerMicros)
        && !planner.IsHeld(campaign, index, brokerMicros)
        && !state.IsLeftToLarger(campaign, index, settings.Capabilities, brokerMicros)
        && authorizer.GetRefusalReason(campaign, index, self, brokerMicros) is null;

    private bool IsEligible(CampaignRecord campaign, int index, AgentId agent, long brokerMicros) =>
        !state.Ledger.IsLeftToOthers(campaign, index, agent, brokerMicros)
        && BanditRules.StandingOf(state, campaign, index, agent, brokerMicros) != AgentStanding.Avoided
        && state.Ledger.GetQuarantineReason(new ActivityId(campaign.Graph.Id, index), agent) is null;

    // An agent that has room now is not counted: if it were willing, the activity would not be waiting.
    private int AgentsBefore(AgentId self, CampaignRecord campaign, int index, long brokerMicros)
    {
        ActivitySpec spec = campaign.Spec(index);
        long StartAt(Member member) =>
            state.Performance.TimelineOf(member, brokerMicros).WindowFor(spec.Resources).StartMicros;

        long own = StartAt(state.View.Find(self)!);
        return state.View.Members.Count(member =>
            member.Agent != self && member.Capabilities.CanRun(member.Agent, campaign.Owner, spec)
            && StartAt(member) is > 0 and long start && (start, member.Agent).CompareTo((own, self)) < 0
            && !state.Ledger.IsSilent(member.Agent) && IsEligible(campaign, index, member.Agent, brokerMicros));
    }
}
