using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Policy;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

/// <summary>Read-only queries on the scheduling policy.</summary>
public sealed class PolicyQueries
{
    private const int MaxAgents = 32;
    private const int MaxReleases = 8;
    private const int MaxRecent = 16;

    // Work that is about to be assigned is not worth a call.
    private const long MinWaitMicros = 500_000;

    private readonly ReplicatedState _state;
    private readonly QueuePlanner _planner;
    private readonly PolicyKind _configured;

    internal PolicyQueries(ReplicatedState state, QueuePlanner planner, PolicyKind configured) =>
        (_state, _planner, _configured) = (state, planner, configured);

    /// <summary>The settings in force: an operator's, or else this agent's own policy with the defaults.</summary>
    public PolicySettings Settings => _state.SharedPolicy.Settings ?? new PolicySettings(PolicyNames.Of(_configured));

    /// <summary>The entry, operator and broker time of the last change. The entry is 0 if there was none.</summary>
    public (ulong Revision, string By, long Micros) LastChange =>
        (_state.SharedPolicy.Revision, _state.SharedPolicy.SetBy, _state.SharedPolicy.SetMicros);

    /// <summary>The calls to the model.</summary>
    public AdviceHistory Calls => _state.SharedPolicy.Advice;

    /// <summary>What the bandit has learned about each agent and kind of work; nothing under other policies.</summary>
    public IEnumerable<(AgentId Agent, string Owner, string Kind, long Runs, int SuccessPermille)> Learned =>
        _state.Policy is not BanditPolicy { Outcomes: var outcomes } ? [] : outcomes.All.Select(arm => (
            arm.Agent, arm.Kind.Owner, arm.Kind.Name, arm.Runs,
            outcomes.Estimate(arm.Agent, arm.Kind, _state.BrokerMicros).Mean));

    /// <summary>The model's latest decisions about campaigns that are in memory, the oldest first.</summary>
    public IReadOnlyList<QueueSnapshot.Decision> RecentDecisions(Instant now) =>
    [
        .. (from one in Calls.Decisions
            let campaign = _state.Ledger.Find(one.Advice.Activity.Campaign)
            let index = one.Advice.Activity.Index
            where index < campaign?.Activities.Length
            select new QueueSnapshot.Decision(
                one.Advice, campaign.Graph.Activities[index].Name, campaign.Activities[index].State,
                Math.Max(0, _state.Clock.EstimateMicros(now) - one.BrokerMicros))).TakeLast(MaxRecent),
    ];

    /// <summary>Sentences about what the policy has decided for an activity.</summary>
    public IEnumerable<string> Explain(CampaignQueries campaign, int index, Instant now) =>
        PolicyExplainer.Explain(_state, _planner, campaign.Record, index, _state.Clock.EstimateMicros(now));

    /// <summary>
    /// The state to show the model. It is null unless the agent is the adviser, the budget allows a call, and there is
    /// a choice to make.
    /// </summary>
    public QueueSnapshot? DescribeQueue(AgentId adviser, Instant now)
    {
        long brokerMicros = _state.Clock.EstimateMicros(now);
        if (_state.SharedPolicy is not { Kind: PolicyKind.Llm, Settings: { } settings } || settings.Adviser != adviser
            || !PolicyState.IsTrusted(adviser, _state.Views)
            || brokerMicros < Calls.NextCallMicros(settings.CallsPerHour) || _state.Ledger.Ready.Count < 2)
        {
            return null;
        }

        (Member Member, QueueSnapshot.Host Host)[] members =
            [.. _state.View.Members.Select(member => (member, HostOf(member, brokerMicros)))];
        ReadyScan scan = _state.Ledger.Ready.ScanAll();
        List<QueueSnapshot.Work> waiting = [];
        foreach (ReadyActivity ready in scan.ByPolicy.Take(Advice.MaxPerAnswer))
        {
            CampaignRecord campaign = _state.Ledger.Find(ready.Campaign)!;
            ActivitySpec spec = campaign.Spec(ready.Index);
            scan.Charge(campaign, ready.Index);
            waiting.Add(WorkOf(campaign, ready.Index, brokerMicros) with
            {
                FitsNow = members.Any(one => spec.Resources.FitsIn(one.Host.Free)
                    && one.Member.Capabilities.CanRun(one.Member.Agent, campaign.Owner, spec)),
            });
        }

        return waiting.Count(work => work.WaitedMicros >= MinWaitMicros) < 2 ? null : new QueueSnapshot(
            _state.SharedPolicy.Revision,
            settings.Objectives,
            [.. members.Select(one => one.Host).OrderByDescending(host => host.Offered.MilliCores).Take(MaxAgents)],
            waiting,
            _state.Ledger.Ready.Count,
            RecentDecisions(now));
    }

    private QueueSnapshot.Work WorkOf(CampaignRecord campaign, int index, long brokerMicros)
    {
        (CampaignGraph graph, ActivitySpec spec) = (campaign.Graph, campaign.Spec(index));
        return new QueueSnapshot.Work(
            new ActivityId(graph.Id, index),
            spec.Name,
            graph.Name,
            campaign.Owner.Name,
            spec.Resources,
            _state.History.IsKnown(graph, index) ? _state.History.ExpectedMicros(graph, index, 1000) : null,
            Math.Max(0, brokerMicros - campaign.Activities[index].ReadyMicros))
        {
            PathMicros = graph.Rank(index),
            Priority = (graph.Settings.Priority, spec.Priority),
        };
    }

    private QueueSnapshot.Host HostOf(Member member, long brokerMicros)
    {
        (Resources Needs, long Micros)[] runs =
        [
            .. _state.Performance.RunsOf(member, brokerMicros)
                .Select(run => (run.Needs, Micros: Math.Max(0, run.ExpectedMicros - run.RanMicros)))
                .OrderBy(run => run.Micros),
        ];
        Resources free = runs.Aggregate(member.Capabilities.Total, (left, run) => left.Minus(run.Needs));
        return new QueueSnapshot.Host(
            member.Agent,
            member.Capabilities.Total,
            new Resources(Math.Max(0, free.MilliCores), Math.Max(0, free.MemoryBytes), Math.Max(0, free.Gpus)),
            [.. runs.Take(MaxReleases)]);
    }
}
