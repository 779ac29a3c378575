using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Tracks the lifecycle of each activity. Checks that each change is allowed by its entry and that each entry makes the
/// changes it must: an attempt is opened once, for one winner, and closed once.
/// </summary>
/// <param name="isLimited">Whether a concurrency limit of an activity is full after the entry.</param>
internal sealed partial class LifecycleChecker(Func<ActivityId, bool> isLimited)
{
    // An agent that was silent during bidding is skipped, even if it has recovered when the decision applies.
    private const long BidTimeMicros = 2_000_000;

    // For this long, an activity is reserved for agents where it has not failed.
    private const long OthersFirstMicros = 5_000_000;

    // After this many lost agents, placement is restricted; the next loss fails the activity.
    private const int Suspicious = 2;

    private readonly Dictionary<ActivityId, Lifecycle> _lifecycles = [];
    private readonly Dictionary<CampaignId, CampaignGraph> _graphs = [];
    private readonly Dictionary<(ActivityId, Attempt), MemberKey> _winners = [];
    private readonly Dictionary<AgentId, long> _silentUntil = [];
    private readonly HashSet<AgentId> _left = [];

    // When a loss is confirmed, its readers no longer avoid the agents that reported it.
    private readonly HashSet<AgentId> _witnesses = [];

    // The activities that had a result, and that the current entry ends without one.
    private readonly List<ActivityId> _unreplaced = [];
    private MemberView _view = MemberView.None;
    private ReplayLimits _limits = ReplayLimits.Default;
    private long _micros;
    private long _workMicros;

    /// <summary>The active protocol version.</summary>
    internal int Protocol { get; set; }

    /// <summary>The number of accepted results.</summary>
    internal int Results { get; private set; }

    /// <summary>How many activities are completed.</summary>
    internal int Completed => _lifecycles.Values.Count(lifecycle => lifecycle.State == ActivityState.Completed);

    /// <summary>The winner of an attempt, or null if it is unassigned.</summary>
    internal MemberKey? WinnerOf(ActivityId activity, Attempt attempt) =>
        _winners.TryGetValue((activity, attempt), out MemberKey winner) ? winner : null;

    /// <summary>Checks an entry against the view that was current before it.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, bool isApplied, MemberView view)
    {
        _view = view;
        _limits = isApplied && entry.Event is LogEntry.Founded founded ? founded.Rules.Limits : _limits;
        _unreplaced.Clear();
        _workMicros += _micros == 0 ? 0 : Math.Clamp(entry.BrokerMicros - _micros, 0, _limits.MaxSilenceMicros);
        _micros = Math.Max(_micros, entry.BrokerMicros);
        if (_silentUntil.TryGetValue(entry.Author, out long until) && until == long.MaxValue)
        {
            _silentUntil[entry.Author] = _micros + BidTimeMicros;
        }

        FollowLeaving(entry, isApplied);
        HashSet<ActivityId> due = [.. Due(entry, isApplied)];
        foreach (AgentEvent seen in events)
        {
            CampaignChange? change = seen switch
            {
                AgentEvent.CampaignAccepted accepted => Begin(accepted),
                AgentEvent.CampaignGrown grown => Grow(grown.Graph),
                AgentEvent.CampaignChanged changed => changed.Change,
                _ => null,
            };
            if (change is { Activity: >= 0 })
            {
                ActivityId activity = new(change.Campaign, change.Activity);
                due.Remove(activity);
                if (Follow(entry, activity, change) is { } wrong)
                {
                    return $"entry {entry.Sequence}: {wrong} "
                        + $"({change.State} {change.Code}, attempt {change.Attempt} of {activity})";
                }
            }
        }

        ExtendDeadlines(entry);
        FollowRevocations(entry, isApplied);
        due.RemoveWhere(activity => entry.Event is LogEntry.Assigned && isLimited(activity));
        return due.Count == 0 ? null
            : $"entry {entry.Sequence} ({entry.Event.GetType().Name}) should have changed {due.First()}";
    }

    // Extends the deadlines of the attempts that the holder reports.
    private void ExtendDeadlines(AgentInput.LogEntryRead entry)
    {
        if (entry.Event is not LogEntry.Running running)
        {
            return;
        }

        foreach (RunReport report in running.Runs.Where(_ => running.Author.Agent == entry.Author))
        {
            if (IsHeld(report.Activity, report.Attempt, running.Author))
            {
                _lifecycles[report.Activity].Due = _workMicros + _limits.ProgressWaitMicros;
                _lifecycles[report.Activity].AbsentSince = null;
            }
        }
    }

    private void FollowLeaving(AgentInput.LogEntryRead entry, bool isApplied)
    {
        if (isApplied && entry.Event is LogEntry.Leaving leaving)
        {
            _restarts[entry.Author] = leaving.IsRestart ? leaving.Incarnation : default;
            _left.Add(entry.Author);
        }
        else if (isApplied && entry.Event is LogEntry.Joining joining)
        {
            _left.Remove(entry.Author);
            foreach (Lifecycle lifecycle in _lifecycles.Values)
            {
                lifecycle.LostWith.Remove(new MemberKey(entry.Author, joining.Previous));
            }
        }
    }

    private CampaignChange Begin(AgentEvent.CampaignAccepted accepted)
    {
        _graphs[accepted.Graph.Id] = accepted.Graph;
        for (int i = 0; i < accepted.Graph.Activities.Count; i++)
        {
            _lifecycles[new ActivityId(accepted.Graph.Id, i)] = new Lifecycle();
        }

        return accepted.Change;
    }

    private CampaignChange? Grow(CampaignGraph graph)
    {
        for (int i = _graphs[graph.Id].Activities.Count; i < graph.Activities.Count; i++)
        {
            _lifecycles[new ActivityId(graph.Id, i)] = new Lifecycle();
        }

        _graphs[graph.Id] = graph;
        return null;
    }

    // The activities that an entry must change: assignments of attempts that are ready, and results from their holders.
    private IEnumerable<ActivityId> Due(AgentInput.LogEntryRead entry, bool isApplied) => entry.Event switch
    {
        LogEntry.Assigned assigned when isApplied => assigned.Batch.Items
            .Where(item => !item.IsRevocation && _view.Has(item.Winner)
                && _lifecycles.TryGetValue(item.Activity, out Lifecycle? lifecycle)
                && lifecycle.State == ActivityState.Queued && lifecycle.Attempt == item.Attempt
                && lifecycle.AgentsLost < Suspicious && !lifecycle.MayAvoid(item.Winner.Agent)
                && !MayAvoidStep(item.Activity, item.Winner.Agent))
            .Select(item => item.Activity),
        LogEntry.Finished finished when finished.Author.Agent == entry.Author => finished.Runs
            .Where(run => IsHeld(run.Activity, run.Attempt, finished.Author)).Select(run => run.Activity),
        LogEntry.Running running when running.Author.Agent == entry.Author => running.Runs
            .Where(run => run.Facts.Cause == StatusCause.LeaseEnded
                && IsHeld(run.Activity, run.Attempt, running.Author))
            .Select(run => run.Activity),
        _ => [],
    };

    private bool IsHeld(ActivityId activity, Attempt attempt, MemberKey holder) =>
        _lifecycles.TryGetValue(activity, out Lifecycle? lifecycle) && lifecycle.State.IsOpen()
            && lifecycle.Attempt == attempt && lifecycle.Holder == holder && _view.Has(holder);

    private string? Follow(AgentInput.LogEntryRead entry, ActivityId activity, CampaignChange change)
    {
        Lifecycle lifecycle = _lifecycles[activity];
        lifecycle.BeganMicros = change.State == ActivityState.Running ? _workMicros : lifecycle.BeganMicros;
        bool isReopened = entry.Event is LogEntry.CampaignRetried && lifecycle.State.IsFinal();
        if (isReopened || change.State == ActivityState.Completed)
        {
            lifecycle.LostWith.Clear();
        }

        CreditService(activity, change);
        if (isReopened)
        {
            lifecycle.FailedAt.Clear();
        }

        if (change is { State: ActivityState.Assigned, Agent.IsSite: true })
        {
            (lifecycle.Holder, lifecycle.Opened) = (new MemberKey(change.Agent!.Value, default), change.Attempt);
            if (!_winners.TryAdd((activity, change.Attempt), lifecycle.Holder))
            {
                return "an attempt is assigned twice";
            }
        }

        string? wrong = change.State switch
        {
            _ when SiteChecker.Judges(entry.Event, change) => null,
            _ when IsRuledByService(activity, lifecycle, change) => OnServiceChange(activity, lifecycle, change),
            ActivityState.Queued => OnQueued(activity, lifecycle, change),
            ActivityState.Created when change.Code == ErrorCode.None && RemakesInputOf(entry, activity) => null,
            ActivityState.Created when change.Code == ErrorCode.None && _unreplaced.Any(one =>
                one.Campaign == activity.Campaign && AncestorsOf(activity).Contains(one.Index)) => null,
            ActivityState.Created when lifecycle.State == ActivityState.Created
                && _graphs[activity.Campaign].Activities[activity.Index]
                    is { GeneratedBy: not null } or { NeedsApproval: true } or { Append: > 0 }
                => null,
            ActivityState.Created when change.Facts.Wait?.Kind is WaitKind.Time or WaitKind.Instrument
                && !lifecycle.State.IsOpen() => null,
            ActivityState.Failed when change.Code == ErrorCode.AlreadyStarted
                && _graphs[activity.Campaign].Activities[activity.Index].StartsOnce
                && (lifecycle.State == ActivityState.Created
                    || entry.Event is LogEntry.Running or LogEntry.CampaignRetried) => null,
            ActivityState.Assigned when change.Facts.Cause == StatusCause.ProgramKept =>
                OnKept(entry, activity, lifecycle, change),
            ActivityState.Assigned when IsCheck(entry, activity, lifecycle, change) =>
                OnCheck(entry, activity, lifecycle, change),
            ActivityState.Created when lifecycle.IsCheck && lifecycle.State.IsOpen() =>
                OnCheckClosed(entry, activity, lifecycle),
            ActivityState.Assigned => OnAssigned(entry, activity, lifecycle, change),
            ActivityState.StagingIn or ActivityState.Running => OnRunning(entry, activity, change),
            ActivityState.Completed => OnCompleted(entry, activity, change),
            ActivityState.Created or ActivityState.Failed => OnClosed(entry, activity, lifecycle, change),
            _ => null,
        };
        lifecycle.HadResult |= change.State == ActivityState.Completed;
        if (lifecycle.HadResult && change.State.IsFinal() && change.State != ActivityState.Completed)
        {
            _unreplaced.Add(activity);
        }

        FollowLapse(entry, lifecycle, change);
        lifecycle.State = change.State;
        lifecycle.Attempt = change.Attempt;
        return wrong;
    }

    private bool RemakesInputOf(AgentInput.LogEntryRead entry, ActivityId reader) =>
        entry.Event is LogEntry.Finished finished && finished.Runs.Any(run =>
            run.Outcome is ActivityOutcome.Succeeded && run.Attempt != Attempt.First
            && run.Activity.Campaign == reader.Campaign
            && AncestorsOf(reader).Contains(run.Activity.Index));

    private HashSet<int> AncestorsOf(ActivityId activity)
    {
        HashSet<int> found = [];
        Stack<int> open = new([activity.Index]);
        while (open.TryPop(out int index))
        {
            Array.ForEach([.. _graphs[activity.Campaign].Parents(index).ToArray().Where(found.Add)], open.Push);
        }

        return found;
    }

    private string? OnQueued(ActivityId activity, Lifecycle lifecycle, CampaignChange change)
    {
        foreach (int parent in _graphs[activity.Campaign].Parents(activity.Index))
        {
            ActivityState state = _lifecycles[activity with { Index = parent }].State;
            if (state != ActivityState.Completed
                && !(state.IsFinal() && SurvivorChecker.IsOptional(_graphs[activity.Campaign], activity.Index, parent)))
            {
                return $"it is ready before activity {parent}, on which it depends";
            }
        }

        lifecycle.ReadyMicros = _micros;
        lifecycle.IsCheck = false;
        return change.Attempt > lifecycle.Opened && change.Attempt >= lifecycle.Attempt
            ? null : $"an attempt is ready again, though {lifecycle.Opened} was opened";
    }

    // The log assigns a reuse check by itself, without a decision.
    private bool IsCheck(
        AgentInput.LogEntryRead entry, ActivityId activity, Lifecycle lifecycle, CampaignChange change) =>
        MayReuse(activity) && lifecycle.State == ActivityState.Queued && lifecycle.ReadyMicros == _micros
        && !(entry.Event is LogEntry.Assigned assigned
            && assigned.Batch.Items.Any(item => item.Activity == activity && item.Attempt == change.Attempt));

    private bool MayReuse(ActivityId activity) => _graphs[activity.Campaign] is var graph
        && (graph.Settings.ResumeFrom is not null || graph.Activities[activity.Index].IsRepeatable);

    private string? OnCheck(
        AgentInput.LogEntryRead entry, ActivityId activity, Lifecycle lifecycle, CampaignChange change)
    {
        MemberView view = entry.Event is LogEntry.ViewInstalled installed ? installed.View : _view;
        if (view.Find(change.Agent!.Value) is not { } checker)
        {
            return "its reuse check is assigned to an agent that is not a member";
        }

        (lifecycle.IsCheck, lifecycle.Holder, lifecycle.Opened) = (true, checker.Key, change.Attempt);
        lifecycle.Due = _workMicros + _limits.StartWaitMicros;
        return _winners.TryAdd((activity, change.Attempt), checker.Key) ? null : "an attempt is assigned twice";
    }

    private string? OnCheckClosed(AgentInput.LogEntryRead entry, ActivityId activity, Lifecycle lifecycle)
    {
        if (entry.Event is LogEntry.Assigned && IsOverdue(activity, lifecycle))
        {
            _silentUntil[lifecycle.Holder.Agent] = long.MaxValue;
            lifecycle.FailedAt.Add(lifecycle.Holder.Agent);
            return null;
        }

        return ResultOf(entry, activity, lifecycle.Attempt) is not null
            || (entry.Event is LogEntry.ViewInstalled installed && !installed.View.Has(lifecycle.Holder))
                ? null : $"its reuse check is closed, although {lifecycle.Holder} has not answered";
    }

    // Reused intermediate outputs are checked again when a reader has to run; the other readers wait meanwhile.
    private bool IsDemanded(ActivityId activity, Lifecycle lifecycle)
    {
        CampaignGraph graph = _graphs[activity.Campaign];
        bool IsUnverified(int index) => graph.Activities[index].IsIntermediate
            && _lifecycles[activity with { Index = index }] is { IsCheck: true, State: ActivityState.Completed };
        return IsUnverified(activity.Index)
            || (lifecycle.State == ActivityState.Queued && graph.Parents(activity.Index).ToArray().Any(IsUnverified));
    }

    private string? OnAssigned(
        AgentInput.LogEntryRead entry, ActivityId activity, Lifecycle lifecycle, CampaignChange change)
    {
        if (lifecycle.State != ActivityState.Queued || lifecycle.Attempt != change.Attempt
            || entry.Event is not LogEntry.Assigned assigned)
        {
            return "it is assigned although it is not ready";
        }

        BatchItem item = assigned.Batch.Items.FirstOrDefault(candidate =>
            candidate.Activity == activity && candidate.Attempt == change.Attempt && _view.Has(candidate.Winner));
        if (item == default || change.Agent != item.Winner.Agent)
        {
            return "its assignee is not named in the decision, or is not a member";
        }

        if (_micros - lifecycle.ReadyMicros < OthersFirstMicros
            && lifecycle.FailedAt.Contains(item.Winner.Agent) && !_witnesses.Contains(item.Winner.Agent)
            && AnotherCouldRun(activity, lifecycle))
        {
            return $"it is reassigned to {item.Winner}, which released it, although others could run it";
        }

        if (lifecycle.AgentsLost >= Suspicious && CheckPoisonPlacement(activity, item.Winner.Agent) is { } violation)
        {
            return violation;
        }

        lifecycle.Holder = item.Winner;
        (lifecycle.OpenedMicros, lifecycle.AbsentSince, lifecycle.IsRestart) = (_workMicros, null, false);
        lifecycle.Due = _workMicros + _limits.StartWaitMicros;
        lifecycle.Opened = change.Attempt;
        return _winners.TryAdd((activity, change.Attempt), item.Winner) ? null : "an attempt is assigned twice";
    }

    private string? CheckPoisonPlacement(ActivityId activity, AgentId winner)
    {
        bool holdsAnother = _lifecycles.Any(pair => pair.Key != activity && pair.Value.State.IsOpen()
            && pair.Value.Holder.Agent == winner && pair.Value.AgentsLost >= Suspicious);
        return holdsAnother
            ? $"it is assigned to {winner}, which already holds another suspected poison activity" : null;
    }

    private string? OnRunning(AgentInput.LogEntryRead entry, ActivityId activity, CampaignChange change) =>
        entry.Event is LogEntry.Running running && running.Author.Agent == entry.Author
            && IsHeld(activity, change.Attempt, running.Author)
                ? null : "it is reported by an agent that does not hold it";

    private string? OnCompleted(AgentInput.LogEntryRead entry, ActivityId activity, CampaignChange change)
    {
        Results++;
        return ResultOf(entry, activity, change.Attempt) is ActivityOutcome.Succeeded
            ? null : "it is completed without a result from its holder";
    }

    // Released, failed, revoked, lost with its holder, or reopened because its output is lost or a user retried it.
    private string? OnClosed(
        AgentInput.LogEntryRead entry, ActivityId activity, Lifecycle lifecycle, CampaignChange change)
    {
        if (entry.Event is LogEntry.CampaignRetried retried && change.State == ActivityState.Created
            && (lifecycle.State.IsFinal()
                || (lifecycle.State == ActivityState.Queued && AwaitsAgain(retried, activity))))
        {
            return null;
        }

        if (!lifecycle.State.IsOpen())
        {
            bool isReopened = entry.Event is LogEntry.Finished && change.State == ActivityState.Created
                && lifecycle.State is ActivityState.Completed or ActivityState.Queued;
            bool isGivenUp = entry.Event is LogEntry.Finished && lifecycle.State == ActivityState.Completed;
            return isReopened || isGivenUp || IsDemanded(activity, lifecycle) ? null
                : $"it was {lifecycle.State} and is closed";
        }

        ActivityOutcome? result = ResultOf(entry, activity, change.Attempt);
        CountStepFailure(activity, lifecycle.Holder.Agent, result);
        if (result is ActivityOutcome.Succeeded succeeded && change.Code == ErrorCode.CampaignInvalid
            && _graphs[activity.Campaign].Activities[activity.Index].Expansion is not null)
        {
            result = new ActivityOutcome.Failed(change.Code, "its activities were refused", succeeded.Figures);
        }

        if (result is { Facts.Cause: StatusCause.GivenBack }
            && (Protocol < 24 || lifecycle.State != ActivityState.Assigned
                || change is not { State: ActivityState.Created, Code: ErrorCode.None }))
        {
            return "it is given back after its start, before protocol 24, or at the cost of a requeue";
        }

        bool hasExpired = entry.Event is LogEntry.Assigned && !_view.Has(lifecycle.Holder);
        bool isGone = result is ActivityOutcome.Released { Code: ErrorCode.AgentLost };
        if (result is { Outage: not null } or ActivityOutcome.Failed { Code: ErrorCode.DiskFull })
        {
            // Its tries go round the agents.
            lifecycle.MissedAt.UnionWith([lifecycle.Holder.Agent, .. lifecycle.FailedAt]);
            lifecycle.FailedAt.Clear();
        }
        else if (result is ActivityOutcome.Released { Code: ErrorCode.InputMissing })
        {
            lifecycle.MissedAt.Add(lifecycle.Holder.Agent);
            _witnesses.Add(lifecycle.Holder.Agent);
        }
        else if (!isGone && result is ActivityOutcome.Failed or ActivityOutcome.Released
            && !(Protocol >= 24 && !lifecycle.Holder.Agent.IsSite && result is ActivityOutcome.Released
                and ({ Code: ErrorCode.Draining } or { Facts.Cause: StatusCause.HostShutDown })))
        {
            lifecycle.FailedAt.Add(lifecycle.Holder.Agent);
        }

        if (result is null && entry.Event is LogEntry.Assigned && !hasExpired)
        {
            _silentUntil[lifecycle.Holder.Agent] = long.MaxValue;
            lifecycle.FailedAt.Add(lifecycle.Holder.Agent);
        }

        if (hasExpired || (isGone && !lifecycle.IsRestart)
            || (entry.Event is LogEntry.ViewInstalled && !_left.Contains(lifecycle.Holder.Agent)))
        {
            lifecycle.LostWith.Add(lifecycle.Holder);
            if (lifecycle.LostWith.Count > 1)
            {
                lifecycle.FailedAt.Add(lifecycle.Holder.Agent);
            }
        }

        bool isAllowed = entry.Event switch
        {
            LogEntry.Finished or LogEntry.Running => result is ActivityOutcome.Failed or ActivityOutcome.Released,
            LogEntry.Assigned assigned => assigned.Batch.Items.Any(item =>
                item.IsRevocation && item.Activity == activity && item.Attempt == change.Attempt)
                && (lifecycle.AbsentSince is not null || IsOverdue(activity, lifecycle)),
            LogEntry.ViewInstalled installed => installed.View.Members.All(member => member.Key != lifecycle.Holder)
                && lifecycle.AgentsLost > Suspicious == (change.Code == ErrorCode.Quarantined),
            _ => false,
        };
        return isAllowed ? null : $"it is closed without a result from its holder {lifecycle.Holder}";
    }

    // A retry reopens a parent whose result is lost, or one that the activity was to run without.
    private bool AwaitsAgain(LogEntry.CampaignRetried retried, ActivityId activity) =>
        _graphs[activity.Campaign].Parents(activity.Index).ToArray().Any(parent =>
            retried.Lost.Any(lost => lost.Producer == parent)
            || _lifecycles[activity with { Index = parent }].State
                is ActivityState.Failed or ActivityState.Canceled or ActivityState.Skipped);

    private bool AnotherCouldRun(ActivityId activity, Lifecycle lifecycle) => _view.Members.Any(member =>
        !lifecycle.MayAvoid(member.Agent) && _silentUntil.GetValueOrDefault(member.Agent) < _micros
        && member.Capabilities.CanRun(member.Agent, _graphs[activity.Campaign].Activities[activity.Index]));

    // A run far beyond its time limit is revoked even if it is still reported.
    private bool IsOverdue(ActivityId activity, Lifecycle lifecycle)
    {
        TimeSpan limit = _graphs[activity.Campaign].Activities[activity.Index].TimeLimit!.Value;
        long end = lifecycle.BeganMicros + (long)limit.TotalMicroseconds + _limits.LimitGraceMicros;
        return _workMicros > lifecycle.Due || (lifecycle.State == ActivityState.Running && _workMicros > end);
    }

    private ActivityOutcome? ResultOf(AgentInput.LogEntryRead entry, ActivityId activity, Attempt attempt) =>
        entry.Event is LogEntry.Finished finished && finished.Author.Agent == entry.Author
            && IsHeld(activity, attempt, finished.Author)
                ? finished.Runs.FirstOrDefault(run => run.Activity == activity && run.Attempt == attempt)?.Outcome
        : entry.Event is LogEntry.Running running && IsHeld(activity, attempt, running.Author)
            && running.Runs.Any(run => run.Activity == activity && run.Facts.Cause == StatusCause.LeaseEnded)
                ? new ActivityOutcome.Released(ErrorCode.JobLost, "its worker's lease has ended")
        : null;

    /// <summary>The state of an activity, according to the reported changes.</summary>
    private sealed partial class Lifecycle
    {
        internal ActivityState State { get; set; } = ActivityState.Created;

        internal Attempt Attempt { get; set; } = Attempt.First;

        /// <summary>The highest assigned attempt.</summary>
        internal Attempt Opened { get; set; }

        internal MemberKey Holder { get; set; }

        /// <summary>Whether it has ever completed.</summary>
        internal bool HadResult { get; set; }

        /// <summary>Whether its last attempt is a reuse check.</summary>
        internal bool IsCheck { get; set; }

        /// <summary>The holder's report deadline, in the log's working time.</summary>
        internal long Due { get; set; }

        /// <summary>When it became ready, by the broker's clock.</summary>
        internal long ReadyMicros { get; set; }

        /// <summary>When it started, in the log's working time.</summary>
        internal long BeganMicros { get; set; }

        /// <summary>The agents where it failed; others are preferred.</summary>
        internal HashSet<AgentId> FailedAt { get; } = [];

        /// <summary>The agents that found an input missing, and are avoided until the loss is confirmed.</summary>
        internal HashSet<AgentId> MissedAt { get; } = [];

        /// <summary>The members lost while holding it, since its last success or retry.</summary>
        internal HashSet<MemberKey> LostWith { get; } = [];

        internal int AgentsLost => LostWith.Select(process => process.Agent).Distinct().Count();

        internal bool MayAvoid(AgentId agent) => FailedAt.Contains(agent) || MissedAt.Contains(agent);
    }
}
