using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Tracks the lifecycle of each activity. Checks that each change is allowed by its entry and that each entry makes the
/// changes it must: an attempt is opened once, for one winner, and closed once.
/// </summary>
/// <param name="isLimited">Whether a concurrency limit of an activity is full after the entry.</param>
internal sealed class StoryJudge(Func<ActivityId, bool> isLimited)
{
    // An agent that was silent during bidding is skipped, even if it has recovered when the decision applies.
    private const long BidTimeMicros = 2_000_000;

    // For this long, an activity is reserved for agents where it has not failed.
    private const long OthersFirstMicros = 5_000_000;

    // After this many lost agents, placement is restricted; the next loss fails the activity.
    private const int Suspicious = 2;

    private readonly Dictionary<ActivityId, Story> _stories = [];
    private readonly Dictionary<CampaignId, CampaignGraph> _graphs = [];
    private readonly Dictionary<(ActivityId, Attempt), MemberKey> _winners = [];
    private readonly Dictionary<AgentId, long> _silentUntil = [];
    private readonly HashSet<AgentId> _left = [];
    private MemberView _view = MemberView.None;
    private long _micros;
    private long _workMicros;

    /// <summary>The number of accepted results.</summary>
    internal int Results { get; private set; }

    /// <summary>How many activities are completed.</summary>
    internal int Completed => _stories.Values.Count(story => story.State == ActivityState.Completed);

    /// <summary>The winner of an attempt, or null if it is unassigned.</summary>
    internal MemberKey? WinnerOf(ActivityId activity, Attempt attempt) =>
        _winners.TryGetValue((activity, attempt), out MemberKey winner) ? winner : null;

    /// <summary>Checks an entry against the view that was current before it.</summary>
    internal string? Judge(AgentInput.LogEntryRead entry, List<AgentEvent> news, bool stands, MemberView view)
    {
        _view = view;
        _workMicros += _micros == 0 ? 0 : Math.Clamp(entry.BrokerMicros - _micros, 0, SimWorld.MaxSilenceMicros);
        _micros = Math.Max(_micros, entry.BrokerMicros);
        if (_silentUntil.TryGetValue(entry.Author, out long until) && until == long.MaxValue)
        {
            _silentUntil[entry.Author] = _micros + BidTimeMicros;
        }

        FollowLeaving(entry, stands);
        HashSet<ActivityId> due = [.. Due(entry, stands)];
        if (stands && entry.Event is LogEntry.CampaignRetried retried)
        {
            Forgive(retried.Campaign);
        }

        foreach (AgentEvent seen in news)
        {
            CampaignChange? change = seen switch
            {
                AgentEvent.CampaignAccepted accepted => Begin(accepted),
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

        Hear(entry);
        due.RemoveWhere(activity => entry.Event is LogEntry.Assigned && isLimited(activity));
        return due.Count == 0 ? null
            : $"entry {entry.Sequence} ({entry.Event.GetType().Name}) should have changed {due.First()}";
    }

    /// <summary>Checks that only members of a new view hold attempts.</summary>
    internal string? JudgeView(ulong sequence, List<AgentEvent> news, MemberView view)
    {
        foreach ((ActivityId activity, Story story) in _stories)
        {
            if (story.State.IsOpen() && !view.Has(story.Holder))
            {
                return $"entry {sequence}: {activity} stays with {story.Holder}, which the new view removes";
            }
        }

        return news.Count > 0 ? null : $"entry {sequence} installs a view without an event";
    }

    // Extends the deadlines of the attempts that the holder reports.
    private void Hear(AgentInput.LogEntryRead entry)
    {
        if (entry.Event is not LogEntry.Running running)
        {
            return;
        }

        foreach (RunReport report in running.Runs.Where(_ => running.Author.Agent == entry.Author))
        {
            if (IsHeld(report.Activity, report.Attempt, running.Author))
            {
                _stories[report.Activity].Due = _workMicros + SimWorld.ProgressWaitMicros;
            }
        }
    }

    private void FollowLeaving(AgentInput.LogEntryRead entry, bool stands)
    {
        if (stands && entry.Event is LogEntry.Leaving)
        {
            _left.Add(entry.Author);
        }
        else if (stands && entry.Event is LogEntry.Joining joining)
        {
            _left.Remove(entry.Author);
            foreach (Story story in _stories.Values)
            {
                story.LostWith.Remove(new MemberKey(entry.Author, joining.Previous));
            }
        }
    }

    private void Forgive(CampaignId campaign)
    {
        foreach ((ActivityId activity, Story story) in _stories)
        {
            if (activity.Campaign == campaign)
            {
                story.HandedBackBy.Clear();
            }
        }
    }

    private CampaignChange Begin(AgentEvent.CampaignAccepted accepted)
    {
        _graphs[accepted.Graph.Id] = accepted.Graph;
        for (int i = 0; i < accepted.Graph.Activities.Count; i++)
        {
            _stories[new ActivityId(accepted.Graph.Id, i)] = new Story();
        }

        return accepted.Change;
    }

    // The activities that an entry must change: assignments of attempts that are ready, and results from their holders.
    private IEnumerable<ActivityId> Due(AgentInput.LogEntryRead entry, bool stands) => entry.Event switch
    {
        LogEntry.Assigned assigned when stands => assigned.Batch.Items
            .Where(item => !item.IsRevocation && _view.Has(item.Winner)
                && _stories.TryGetValue(item.Activity, out Story? story)
                && story.State == ActivityState.Queued && story.Attempt == item.Attempt
                && story.AgentsLost < Suspicious && !story.HandedBackBy.Contains(item.Winner.Agent))
            .Select(item => item.Activity),
        LogEntry.Finished finished when finished.Author.Agent == entry.Author => finished.Runs
            .Where(run => IsHeld(run.Activity, run.Attempt, finished.Author)).Select(run => run.Activity),
        _ => [],
    };

    private bool IsHeld(ActivityId activity, Attempt attempt, MemberKey holder) =>
        _stories.TryGetValue(activity, out Story? story) && story.State.IsOpen()
            && story.Attempt == attempt && story.Holder == holder;

    private string? Follow(AgentInput.LogEntryRead entry, ActivityId activity, CampaignChange change)
    {
        Story story = _stories[activity];
        story.BeganMicros = change.State == ActivityState.Running ? _workMicros : story.BeganMicros;
        if (change.State == ActivityState.Completed
            || (entry.Event is LogEntry.CampaignRetried && story.State.IsFinal()))
        {
            story.LostWith.Clear();
        }

        string? wrong = change.State switch
        {
            ActivityState.Queued => OnQueued(activity, story, change),
            ActivityState.Assigned when IsCheck(entry, activity, story, change) =>
                OnCheck(entry, activity, story, change),
            ActivityState.Created when story.IsCheck && story.State.IsOpen() => OnCheckClosed(entry, activity, story),
            ActivityState.Assigned => OnAssigned(entry, activity, story, change),
            ActivityState.StagingIn or ActivityState.Running => OnRunning(entry, activity, change),
            ActivityState.Completed => OnCompleted(entry, activity, change),
            ActivityState.Created or ActivityState.Failed => OnClosed(entry, activity, story, change),
            _ => null,
        };
        story.State = change.State;
        story.Attempt = change.Attempt;
        return wrong;
    }

    private string? OnQueued(ActivityId activity, Story story, CampaignChange change)
    {
        foreach (int parent in _graphs[activity.Campaign].Parents(activity.Index))
        {
            if (_stories[activity with { Index = parent }].State != ActivityState.Completed)
            {
                return $"it is ready before activity {parent}, on which it depends";
            }
        }

        story.ReadyMicros = _micros;
        story.IsCheck = false;
        return change.Attempt > story.Opened && change.Attempt >= story.Attempt
            ? null : $"an attempt is ready anew, though {story.Opened} was opened";
    }

    // The log assigns a reuse check by itself, without a decision.
    private bool IsCheck(AgentInput.LogEntryRead entry, ActivityId activity, Story story, CampaignChange change) =>
        MayReuse(activity) && story.State == ActivityState.Queued && story.ReadyMicros == _micros
        && !(entry.Event is LogEntry.Assigned assigned
            && assigned.Batch.Items.Any(item => item.Activity == activity && item.Attempt == change.Attempt));

    private bool MayReuse(ActivityId activity) => _graphs[activity.Campaign] is var graph
        && (graph.Settings.ResumeFrom is not null || graph.Activities[activity.Index].IsRepeatable);

    private string? OnCheck(AgentInput.LogEntryRead entry, ActivityId activity, Story story, CampaignChange change)
    {
        MemberView view = entry.Event is LogEntry.ViewInstalled installed ? installed.View : _view;
        if (view.Find(change.Agent!.Value) is not { } checker)
        {
            return "its reuse check is assigned to an agent that is not a member";
        }

        (story.IsCheck, story.Holder, story.Opened) = (true, checker.Key, change.Attempt);
        story.Due = _workMicros + SimWorld.StartWaitMicros;
        return _winners.TryAdd((activity, change.Attempt), checker.Key) ? null : "an attempt is assigned twice";
    }

    private string? OnCheckClosed(AgentInput.LogEntryRead entry, ActivityId activity, Story story)
    {
        if (entry.Event is LogEntry.Assigned && IsOverdue(activity, story))
        {
            _silentUntil[story.Holder.Agent] = long.MaxValue;
            story.HandedBackBy.Add(story.Holder.Agent);
            return null;
        }

        return ResultOf(entry, activity, story.Attempt) is not null
            || (entry.Event is LogEntry.ViewInstalled installed && !installed.View.Has(story.Holder))
                ? null : $"its reuse check is closed, although {story.Holder} has not answered";
    }

    // Reused intermediate outputs are checked again when a reader has to run; the other readers wait meanwhile.
    private bool IsDemanded(ActivityId activity, Story story)
    {
        CampaignGraph graph = _graphs[activity.Campaign];
        bool IsUnverified(int index) => graph.Activities[index].IsIntermediate
            && _stories[activity with { Index = index }] is { IsCheck: true, State: ActivityState.Completed };
        return IsUnverified(activity.Index)
            || (story.State == ActivityState.Queued && graph.Parents(activity.Index).ToArray().Any(IsUnverified));
    }

    private string? OnAssigned(AgentInput.LogEntryRead entry, ActivityId activity, Story story, CampaignChange change)
    {
        if (story.State != ActivityState.Queued || story.Attempt != change.Attempt
            || entry.Event is not LogEntry.Assigned assigned)
        {
            return "it is assigned although it is not ready";
        }

        BatchItem item = assigned.Batch.Items.FirstOrDefault(line =>
            line.Activity == activity && line.Attempt == change.Attempt && _view.Has(line.Winner));
        if (item == default || change.Agent != item.Winner.Agent)
        {
            return "its assignee is not named in the decision, or is not a member";
        }

        if (_micros - story.ReadyMicros < OthersFirstMicros
            && story.HandedBackBy.Contains(item.Winner.Agent) && AnotherCouldRun(activity, story))
        {
            return $"it is reassigned to {item.Winner}, which released it, although others could run it";
        }

        if (story.AgentsLost >= Suspicious && WhyNotSuspect(activity, item.Winner.Agent) is { } why)
        {
            return why;
        }

        story.Holder = item.Winner;
        story.Due = _workMicros + SimWorld.StartWaitMicros;
        story.Opened = change.Attempt;
        return _winners.TryAdd((activity, change.Attempt), item.Winner) ? null : "an attempt is assigned twice";
    }

    private string? WhyNotSuspect(ActivityId activity, AgentId winner)
    {
        bool holdsAnother = _stories.Any(pair => pair.Key != activity && pair.Value.State.IsOpen()
            && pair.Value.Holder.Agent == winner && pair.Value.AgentsLost >= Suspicious);
        return holdsAnother ? $"it is assigned to {winner}, which already holds another suspected poison activity" : null;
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
    private string? OnClosed(AgentInput.LogEntryRead entry, ActivityId activity, Story story, CampaignChange change)
    {
        if (entry.Event is LogEntry.CampaignRetried && story.State.IsFinal() && change.State == ActivityState.Created)
        {
            return null;
        }

        if (!story.State.IsOpen())
        {
            bool isReopened = entry.Event is LogEntry.Finished && change.State == ActivityState.Created
                && story.State is ActivityState.Completed or ActivityState.Queued;
            bool isGivenUp = entry.Event is LogEntry.Finished && story.State == ActivityState.Completed;
            return isReopened || isGivenUp || IsDemanded(activity, story) ? null
                : $"it was {story.State} and is closed";
        }

        ActivityOutcome? result = ResultOf(entry, activity, change.Attempt);
        if (result is ActivityOutcome.Failed or ActivityOutcome.Released)
        {
            story.HandedBackBy.Add(story.Holder.Agent);
        }

        if (result is null && entry.Event is LogEntry.Assigned)
        {
            _silentUntil[story.Holder.Agent] = long.MaxValue;
            story.HandedBackBy.Add(story.Holder.Agent);
        }

        if (entry.Event is LogEntry.ViewInstalled && !_left.Contains(story.Holder.Agent))
        {
            story.LostWith.Add(story.Holder);
            if (story.LostWith.Count > 1)
            {
                story.HandedBackBy.Add(story.Holder.Agent);
            }
        }

        bool isAllowed = entry.Event switch
        {
            LogEntry.Finished => result is ActivityOutcome.Failed or ActivityOutcome.Released,
            LogEntry.Assigned assigned => assigned.Batch.Items.Any(item =>
                item.IsRevocation && item.Activity == activity && item.Attempt == change.Attempt)
                && IsOverdue(activity, story),
            LogEntry.ViewInstalled installed => installed.View.Members.All(member => member.Key != story.Holder)
                && story.AgentsLost > Suspicious == (change.Code == ErrorCode.Quarantined),
            _ => false,
        };
        return isAllowed ? null : $"it is closed without a result from its holder {story.Holder}";
    }

    private bool AnotherCouldRun(ActivityId activity, Story story) => _view.Members.Any(member =>
        !story.HandedBackBy.Contains(member.Agent) && _silentUntil.GetValueOrDefault(member.Agent) < _micros
        && member.Capabilities.CanRun(member.Agent, _graphs[activity.Campaign].Activities[activity.Index]));

    // A run far beyond its time limit is revoked even if it is still reported.
    private bool IsOverdue(ActivityId activity, Story story)
    {
        TimeSpan limit = _graphs[activity.Campaign].Activities[activity.Index].TimeLimit!.Value;
        long end = story.BeganMicros + (long)limit.TotalMicroseconds + SimWorld.LimitGraceMicros;
        return _workMicros > story.Due || (story.State == ActivityState.Running && _workMicros > end);
    }

    private ActivityOutcome? ResultOf(AgentInput.LogEntryRead entry, ActivityId activity, Attempt attempt) =>
        entry.Event is LogEntry.Finished finished && finished.Author.Agent == entry.Author
            && IsHeld(activity, attempt, finished.Author)
                ? finished.Runs.FirstOrDefault(run => run.Activity == activity && run.Attempt == attempt)?.Outcome
                : null;

    /// <summary>The state of an activity, according to the reported changes.</summary>
    private sealed class Story
    {
        internal ActivityState State { get; set; } = ActivityState.Created;

        internal Attempt Attempt { get; set; } = Attempt.First;

        /// <summary>The highest assigned attempt.</summary>
        internal Attempt Opened { get; set; }

        internal MemberKey Holder { get; set; }

        /// <summary>Whether its last attempt is a reuse check.</summary>
        internal bool IsCheck { get; set; }

        /// <summary>The holder's report deadline, in the log's working time.</summary>
        internal long Due { get; set; }

        /// <summary>When it became ready, by the broker's clock.</summary>
        internal long ReadyMicros { get; set; }

        /// <summary>When it started, in the log's working time.</summary>
        internal long BeganMicros { get; set; }

        /// <summary>The agents where it failed; others are preferred.</summary>
        internal HashSet<AgentId> HandedBackBy { get; } = [];

        /// <summary>The members lost while holding it, since its last success or retry.</summary>
        internal HashSet<MemberKey> LostWith { get; } = [];

        internal int AgentsLost => LostWith.Select(process => process.Agent).Distinct().Count();
    }
}
