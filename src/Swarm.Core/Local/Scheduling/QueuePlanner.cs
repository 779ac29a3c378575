using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Policy;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Keeps the queue in the order of the weighted policy's plan, or of the model's advice. Under other policies it does
/// nothing.
/// </summary>
/// <remarks>
/// A plan is made from the log and the previous plan alone, so agents that follow the log together have the same one.
/// Nothing depends on that: a plan holds work back only by keeping its own agent from bidding, and never for long while
/// planned work does not start.
/// </remarks>
internal sealed class QueuePlanner(ReplicatedState state, AgentId self)
{
    /// <summary>The longest queue that is planned. A longer one packs well in almost any order.</summary>
    internal const int MaxJobs = 128;

    // The search earns one step for each microsecond of the log's time, which is under one percent of a core.
    private const long MaxSteps = 3_000_000;
    private const long MinMeanMicros = 1_000_000;
    private const long MaxJobMicros = 1L << 43;
    private const long ReplanMicros = 10_000_000;
    private const long StallMicros = 2_000_000;

    private Dictionary<ActivityId, PlannedStart> _plan = [];
    private (long Revision, int Count, long Micros) _planned;
    private (ulong Revision, long Calls, bool IsFresh) _advised;
    private long _stalledMicros;
    private long _steps = MaxSteps;

    /// <summary>The plan for an activity; null if it has none.</summary>
    internal PlannedStart? Find(ActivityId activity) => _plan.TryGetValue(activity, out PlannedStart at) ? at : null;

    /// <summary>Whether this agent leaves an activity waiting, in order to keep to the plan.</summary>
    internal bool IsHeld(CampaignRecord campaign, int index, long brokerMicros) =>
        _plan.Count > 0 && brokerMicros < _stalledMicros
        && Find(new ActivityId(campaign.Graph.Id, index))?.HeldAfterMicros < brokerMicros;

    /// <summary>Follows an applied entry.</summary>
    internal void OnApplied(ApplyResult applied)
    {
        ReadySet ready = state.Ledger.Ready;
        if (state.Policy is not WeightedPolicy weighted)
        {
            _plan.Clear();
            return;
        }

        bool isNew = ready.Revision != _planned.Revision || applied.Closed.Count > 0 || applied.IsViewNew;
        if (isNew || ready.Count != _planned.Count || state.BrokerMicros - _planned.Micros >= ReplanMicros)
        {
            _steps = Math.Min(MaxSteps, _steps + state.BrokerMicros - _planned.Micros);
            _planned = (ready.Revision, ready.Count, state.BrokerMicros);
            Plan(weighted.Weights, searches: isNew);
        }
    }

    /// <summary>Applies the current advice, or the default order once that has failed or expired.</summary>
    internal void FollowAdvice(long brokerMicros)
    {
        if (state.Policy is WeightedPolicy)
        {
            return;
        }

        PolicyState shared = state.SharedPolicy;
        (ulong, long, bool) news = (shared.Revision, shared.Advice.Answers + shared.Advice.Fallbacks,
            brokerMicros - shared.Advice.LastCallMicros < AdviceHistory.LifetimeMicros);
        if (news != _advised)
        {
            _advised = news;
            ILookup<AdviceAction, ActivityId> advice = shared.Advice.CurrentAt(brokerMicros)
                .DistinctBy(one => one.Activity).ToLookup(one => one.Action, one => one.Activity);
            state.Ledger.Ready.Override = advice.Count == 0 ? null : new QueueOverride(
                [.. advice[AdviceAction.Start], .. advice[AdviceAction.Backfill]], [.. advice[AdviceAction.Delay]]);
        }
    }

    private void Plan(ObjectiveWeights weights, bool searches)
    {
        ReadySet ready = state.Ledger.Ready;
        Member[] members = ready.Count is < 2 or > MaxJobs || state.View.Members.Count > BidderSampler.SampleSize
            ? [] : [.. state.View.Members.Where(member => !state.Ledger.IsSilent(member.Agent))];
        (ActivityId Id, PlanJob Job)[] jobs = members.Length == 0 ? [] : JobsFor(members);
        if (jobs.Length == 0)
        {
            _plan.Clear();
            ready.Override = null;
            return;
        }

        Dictionary<ActivityId, int> before =
            (ready.Override?.First ?? []).Index().ToDictionary(one => one.Item, one => one.Index);
        int[] order = [.. Enumerable.Range(0, jobs.Length).OrderBy(i => before.GetValueOrDefault(jobs[i].Id, MaxJobs))];
        PlanSearch search = new(weights, [.. jobs.Select(one => one.Job)], [.. members.Select(AgentOf)]);
        IReadOnlyList<PlannedRun> runs = search.Improve(order, searches ? _steps : 0, new Rng(state.AppliedSequence));
        _steps = Math.Max(0, _steps - search.Steps);
        ready.Override = new QueueOverride([.. runs.Select(run => jobs[run.Job].Id)], []);
        Adopt(runs, jobs, members);
    }

    private void Adopt(IReadOnlyList<PlannedRun> runs, (ActivityId Id, PlanJob Job)[] jobs, Member[] members)
    {
        long now = state.BrokerMicros;
        int here = Array.FindIndex(members, member => member.Agent == self);
        int speed = here < 0 ? 1000 : state.Performance.SpeedOf(members[here]);
        PlannedRun[] own = [.. runs.Where(run => run.Agent == here)];
        Dictionary<ActivityId, PlannedStart> plan = [];
        foreach (PlannedRun run in runs)
        {
            (ActivityId id, PlanJob job) = jobs[run.Job];

            // Activities of one size may swap places, which leaves the choice to the proposer and to data locality.
            int rival = run is { StartMicros: 0 } && run.Agent == here ? -1 : Array.FindIndex(
                own, other => other.StartMicros <= run.StartMicros && jobs[other.Job].Job.Needs != job.Needs);
            plan[id] = new PlannedStart(
                members[run.Agent].Agent,
                now + run.StartMicros,
                run.StartMicros == 0 ? Find(id)?.DueMicros ?? now : null,
                rival < 0 ? long.MaxValue : now + own[rival].StartMicros - (job.Micros * 1000 / speed));
        }

        // Work that is due and does not start may be refused for a reason that the log does not show.
        _stalledMicros = plan.Values.Min(start => start.DueMicros) + StallMicros ?? long.MaxValue;
        _plan = plan;
    }

    // Empty if the run times are mostly unknown, or too short to be worth a plan.
    private (ActivityId Id, PlanJob Job)[] JobsFor(Member[] members)
    {
        ReadyScan scan = state.Ledger.Ready.ScanAll();
        List<(ActivityId Id, PlanJob Job)> jobs = [];
        Dictionary<string, (int Number, int TopPriority)> owners = [];
        foreach (ReadyActivity ready in scan.ByPolicy)
        {
            CampaignRecord campaign = state.Ledger.Find(ready.Campaign)!;
            (int owner, int top) = owners.GetValueOrDefault(campaign.Owner.Name, (owners.Count, int.MinValue));
            owners[campaign.Owner.Name] = (owner, Math.Max(top, campaign.Graph.Settings.Priority));
            if (JobOf(campaign, ready.Index, members) is { Agents.Length: > 0 } job)
            {
                scan.Charge(campaign, ready.Index);
                scan.TakePlaces(campaign, ready.Index);
                jobs.Add((ready.Activity, job with { Owner = owner }));
            }
        }

        long[] known = [.. jobs.Select(one => one.Job.Micros).Where(micros => micros > 0)];
        if (known.Length == 0 || known.Length * 2 < jobs.Count || known.Average() < MinMeanMicros)
        {
            return [];
        }

        // An unknown run time must not be trusted to fit into a gap. Ageing lets a campaign catch up with its owner's
        // highest priority but not pass it, or waiting would outrank every objective.
        long longest = known.Max();
        Dictionary<int, int> tops = owners.Values.ToDictionary();
        return
        [
            .. jobs.Select(one => (one.Id, one.Job with
            {
                Micros = one.Job.Micros > 0 ? one.Job.Micros : longest,
                Priority = (Math.Min(one.Job.Priority.Campaign, tops[one.Job.Owner]), one.Job.Priority.Activity),
            })),
        ];
    }

    private PlanJob JobOf(CampaignRecord campaign, int index, Member[] members)
    {
        (CampaignGraph graph, ActivitySpec spec, long now) = (campaign.Graph, campaign.Spec(index), state.BrokerMicros);
        bool CanTake(Member member) => member.Capabilities.CanRun(member.Agent, campaign.Owner, spec)
            && !member.Capabilities.Submits(spec)
            && campaign.Activities[index].RemainingBackoffMicros(now) == 0
            && !state.Ledger.IsLeftToOthers(campaign, index, member.Agent, now)
            && !state.IsLeftToLarger(campaign, index, member.Capabilities, now)
            && state.Ledger.GetQuarantineReason(new ActivityId(graph.Id, index), member.Agent) is null;
        long micros = state.History.IsKnown(graph, index)
            ? Math.Clamp(state.History.ExpectedMicros(graph, index, 1000), 1, MaxJobMicros) : 0;
        FairShareTable shares = state.Ledger.Ready.Shares;
        int[] takers = [.. Enumerable.Range(0, members.Length).Where(i => CanTake(members[i]))];
        return new PlanJob(spec.Resources, micros, takers)
        {
            TailMicros = Math.Clamp(graph.Rank(index) - ReadyWork.MicrosOf(spec), 0, MaxJobMicros),
            WaitedMicros = now - campaign.Activities[index].ReadyMicros,
            Priority = (shares.PriorityOf(campaign, shares.Find(graph.Id)!.Value.Own), spec.Priority),
        };
    }

    // A run that is overdue is expected to take as long again as it is late, up to a quarter of its time so far.
    private PlanAgent AgentOf(Member member) => new(
        member.Capabilities.Total,
        state.Performance.SpeedOf(member),
        [
            .. from run in state.Performance.RunsOf(member, state.BrokerMicros)
               let left = run.ExpectedMicros - run.RanMicros
               select (run.Needs, Math.Clamp(left > 0 ? left : Math.Min(-left, run.RanMicros / 4), 1, MaxJobMicros)),
        ]);
}
