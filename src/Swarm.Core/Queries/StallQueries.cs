using Swarm.Core.Authorisation;
using Swarm.Core.Local.Scheduling;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

/// <summary>Finds the work that waits for a host, a server, a disk or its program, or that no agent can run.</summary>
public sealed class StallQueries
{
    private const int MaxPerCampaign = 10;
    private const int MaxNamed = 3;

    // A try that outlasts the timeouts of connections is making progress.
    private const long LongTryMicros = 180_000_000;
    private const long QueueingMicros = 10_000_000;

    private readonly ReplicatedState _state;
    private readonly CoreQueries _core;

    internal StallQueries(ReplicatedState state, CoreQueries core) => (_state, _core) = (state, core);

    /// <summary>The stalls of all campaigns, with the names of their owners.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="draining">The agents that are known to drain, which the log does not record.</param>
    public IEnumerable<(string Owner, Stall Stall)> All(Instant now, IReadOnlyList<AgentId> draining) =>
        from campaign in _state.Ledger.Campaigns
        where !campaign.IsFinal
        from stall in Find(campaign, _core.EstimateBrokerMicros(now), draining)
        select (campaign.Owner.Name, stall);

    /// <summary>
    /// The stalls of a campaign. If it has none, the limit that holds back its batch jobs or, if it runs nothing, why
    /// its first activity is queued.
    /// </summary>
    public IReadOnlyList<Stall> Of(CampaignId id, Instant now, IReadOnlyList<AgentId> draining)
    {
        if (_state.Ledger.Find(id) is not { IsFinal: false } campaign)
        {
            return [];
        }

        long micros = _core.EstimateBrokerMicros(now);
        IEnumerable<Stall> queued = _core.Instruments.WaitsOf(campaign).Where(one => one.Remedy == "");
        Stall[] stalls = [.. Find(campaign, micros, draining), .. queued];
        if (stalls.Length == 0 && FindBatchLimit(campaign, micros) is { } limit)
        {
            return [limit];
        }

        return stalls.Length > 0 || campaign.Count(ActivityState.Running) > 0 ? stalls :
        [
            .. Enumerable.Range(0, campaign.Activities.Length)
                .Where(i => campaign.Activities[i] is { State: ActivityState.Queued or ActivityState.StagingIn } one
                    && micros - one.ReadyMicros >= QueueingMicros && campaign.Count(ActivityState.Assigned) == 0)
                .Take(1).Select(i => Create(campaign, i, "", Join(_core.Reasons(id, i, now)), "")),
        ];

        static StatusNote Join(IReadOnlyList<StatusNote> reasons) => new(
            string.Join("; ", reasons.Select(reason => reason.Text)),
            StatusFacts.Of(reasons.Select(reason => reason.Facts.Wait).FirstOrDefault(wait => wait is not null)));
    }

    /// <summary>The note of an activity that waits for the absent holder of an earlier output; else null.</summary>
    public StatusNote? HolderNoteOf(ActivityId activity, Instant now) =>
        _state.Ledger.Find(activity.Campaign) is { } campaign && _core.EstimateBrokerMicros(now) is var micros
        && AwaitedHolder(campaign, activity.Index, micros) is not null
            ? NoteOf(campaign, activity.Index, micros) : null;

    /// <summary>Says that no member can run an activity, and names an absent agent that could.</summary>
    internal StatusNote NoAgentFor(CampaignOwner owner, ActivitySpec spec)
    {
        const string Start = "no current member can run it";
        if (AbsentFor(owner, spec).FirstOrDefault() is { } agent)
        {
            return StatusNote.Of($"{Start} while agent '{agent}' is away", WaitKind.AbsentAgent, agent);
        }

        return AbsentFor(owner, spec, isEvicted: true).FirstOrDefault() is { } gone
            ? StatusNote.Of($"{Start} since agent '{gone}' was evicted", WaitKind.EvictedAgent, gone)
            : StatusNote.Of(Start, WaitKind.CapableAgent);
    }

    private static Stall Create(CampaignRecord campaign, int index, string cause, StatusNote why, string remedy) =>
        new(cause, new(campaign.Graph.Id, index), campaign.Graph.Activities[index].Name, why.Text, remedy, why.Facts)
        {
            CampaignName = campaign.Graph.Name,
        };

    private static string RemedyFor(Wait wait) => wait.Kind switch
    {
        WaitKind.Disk => "free some space; the work then goes on by itself",
        WaitKind.Suspension => "wait until the batch system resumes it, or cancel the work",
        WaitKind.IdleWorkers =>
            $"if the job needs their place, run 'swarm worker set {Printable.Of(wait.Subject, 40)} --min 0'",
        _ => $"bring {wait.Awaited} back; the work then goes on by itself",
    };

    private static string RemedyFor(AgentId absent) =>
        $"start {absent} or repair its network; if it is gone for good, run 'swarm agent evict {absent}'";

    private static string? RemedyForWithdrawn(Member member, CampaignOwner owner, ActivitySpec spec) =>
        member.Capabilities.Workers?.Withdrawn.LastOrDefault(old => old.LifetimeMicros > 0 && old.CanRun(owner, spec))
            is { } gone && member.Capabilities.WithWithdrawn.CanRun(member.Agent, owner, spec)
            ? $"restore the group '{Printable.Of(gone.Group, 40)}' at {member.Agent} with 'swarm worker add' or 'set'"
            : null;

    // In an open attempt, only a result or the submission of a batch job waits for an outage.
    private static bool HasResult(CampaignRecord campaign, int index) =>
        campaign.Activities[index] is var record && record.State.IsOpen() && !record.Holder.Agent.IsSite
        && campaign.NoteOf(index).Facts.Wait is { IsOutage: true, Kind: not WaitKind.BatchSystem };

    private Stall[] Find(CampaignRecord campaign, long micros, IReadOnlyList<AgentId> draining)
    {
        OrderedDictionary<(Wait Cause, bool HasResult), List<int>> found = [];
        Dictionary<(string, Placement, Resources, long), Wait?> unplaced = [];
        ((string, Placement, Resources, long) Needs, Wait? Cause) last = default;
        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            ActivityState state = campaign.Activities[i].State;
            Wait? cause = state.IsFinal() ? null : CauseOf(campaign, i, micros);
            if (state == ActivityState.Queued)
            {
                ActivitySpec spec = campaign.Spec(i);
                (string, Placement, Resources, long) needs =
                    (spec.Plugin, spec.Placement, spec.Resources, WorkerShape.DeclaredMicros(spec));
                if (needs != last.Needs)
                {
                    last = (needs, unplaced.TryGetValue(needs, out Wait? known) ? known
                        : CanRun(campaign, spec, draining) ? null : NoAgentFor(campaign.Owner, spec).Facts.Wait);
                    unplaced[needs] = last.Cause;
                }

                cause = last.Cause ?? cause;
            }

            if (cause is not null)
            {
                (Wait, bool) key = (cause, HasResult(campaign, i));
                (found.TryGetValue(key, out List<int>? same) ? same : found[key] = []).Add(i);
            }
        }

        return
        [
            .. OfProgram(campaign, micros),
            .. _core.Instruments.WaitsOf(campaign).Where(one => one.Remedy != ""),
            .. found.Take(MaxPerCampaign).Select(one => Sum(campaign, one.Value, one.Key.Cause, micros, draining)),
        ];
    }

    // A user who sees an idle cluster would not suspect the agent.
    private Stall? FindBatchLimit(CampaignRecord campaign, long micros)
    {
        int[] held =
        [
            .. Enumerable.Range(0, campaign.Activities.Length).Where(i =>
                campaign.Activities[i].State == ActivityState.Queued && BatchSystems.Include(campaign.Spec(i).Plugin)
                && micros - campaign.Activities[i].BackoffEndMicros >= QueueingMicros),
        ];
        if (held is not [var first, ..])
        {
            return null;
        }

        ActivitySpec spec = campaign.Spec(first);
        StatusNote? why = QueueExplainer.FullLimits(_state.Ledger, campaign, first).FirstOrDefault()
            ?? _state.View.Members.Where(member => member.Capabilities.CanRun(member.Agent, campaign.Owner, spec))
                .Select(member => BatchLimitExplainer.Explain(_state, member, spec)).OfType<StatusNote>()
                .FirstOrDefault();
        return why is null ? null : Create(campaign, first, "", why, "") with { Count = held.Length };
    }

    private static IEnumerable<Stall> OfProgram(CampaignRecord campaign, long micros)
    {
        if (campaign.IsOpen && campaign.Header.Program.StateAt(micros) == ProgramState.Absent)
        {
            CampaignId id = campaign.Graph.Id;
            yield return new Stall(
                $"the program of {id}",
                new(id, 0),
                "",
                campaign.Program!.Stop is null
                    ? "its program is not running, so it gets no further steps and cannot end"
                    : "it is canceled, but its program is not running, so its clean-up has not run",
                $"continue it with the command that 'swarm campaign show {id}' prints, or cancel it"
                    + (campaign.Program.Stop is null ? "" : " again"),
                StatusFacts.Of(new Wait(WaitKind.Program, id.Text)))
            {
                CampaignName = campaign.Graph.Name,
            };
        }
    }

    private Stall Sum(
        CampaignRecord campaign, List<int> group, Wait cause, long micros, IReadOnlyList<AgentId> draining)
    {
        if (cause.Kind is WaitKind.CapableAgent or WaitKind.AbsentAgent or WaitKind.EvictedAgent)
        {
            return DescribeUnplaced(campaign, group[0], draining) with { Count = group.Count };
        }

        (int Index, Wait? Wait)[] ends = [.. group.Select(i => (i, LastNoteOf(campaign, i, micros).Facts.Wait))];
        return Describe(campaign, ends.MinBy(one => Stall.EndOf(one.Wait)).Index, cause, micros) with
        {
            Count = group.Count,
            Last = ends.MaxBy(one => Stall.EndOf(one.Wait)).Wait,
        };
    }

    private IEnumerable<string> AbsentFor(CampaignOwner owner, ActivitySpec spec, bool isEvicted = false) =>
        _core.Departures.Select(gone => gone.Member)
            .Where(one => one.Capabilities.EndsMicros == 0 && one.Capabilities.CanRun(one.Agent, owner, spec)
                && isEvicted == (_core.GetEvictionReason(one.Agent) is not null))
            .Take(MaxNamed).Select(one => one.Agent.Text);

    // The remedy is for a member that is able, but starts nothing until somebody acts.
    private (string Reason, string? Remedy)? RefusalOf(
        Member member, CampaignOwner owner, ActivitySpec spec, IReadOnlyList<AgentId> draining)
    {
        if (_core.GetRefusalReason(member, owner, spec) is { } reason)
        {
            return (reason, RemedyForWithdrawn(member, owner, spec));
        }

        if (draining.Contains(member.Agent))
        {
            return ("it is draining", $"run 'swarm agent drain {member.Agent} --resume'");
        }

        if (member.Capabilities is not { Workers: { } workers } || !workers.Takes(spec)
            || workers.LeavesToAgent(spec, member.Capabilities.Resources))
        {
            return null;
        }

        WorkerShape[] able = [.. workers.Shapes.Where(shape => shape.CanRun(owner, spec))];
        return able.Any(one => one.LifetimeMicros > 0 ? workers.ProblemOf(one) is null : workers.Total.MilliCores > 0)
            ? null
            : able.Select(workers.ProblemOf).OfType<StatusNote>().FirstOrDefault() is { } problem
                ? (problem.Text, problem.Facts.Wait!.Kind == WaitKind.SuspendedWorkers
                    ? "wait until that job is resumed or replaced" : $"correct that worker group at {member.Agent}")
            : ("no worker is connected", RemedyForWithdrawn(member, owner, spec)
                ?? $"add a worker to {member.Agent} with 'swarm worker start'");
    }

    private bool CanRun(CampaignRecord campaign, ActivitySpec spec, IReadOnlyList<AgentId> draining) =>
        _state.View.Members.Any(member => RefusalOf(member, campaign.Owner, spec, draining) is null)
        || _core.Sites.Links.Any(
            link => _core.Sites.GetRefusalReason(link, campaign.Graph, campaign.Owner, spec) is null);

    private StatusNote NoteOf(CampaignRecord campaign, int index, long micros) =>
        AwaitedHolder(campaign, index, micros) is { } wait
        && new Outage(OutageKind.Agent, wait.Holder.Text, true) is var absent
            ? new StatusNote(
                absent.Note(wait.UntilMicros, "it holds an earlier output"),
                StatusFacts.Of(absent.WaitUntil(wait.UntilMicros)))
            : campaign.NoteOf(index);

    // An activity has no note during a try.
    private StatusNote LastNoteOf(CampaignRecord campaign, int index, long micros) =>
        NoteOf(campaign, index, micros) is { Text.Length: > 0 } note ? note
            : _state.Ledger.Outages.Find(new ActivityId(campaign.Graph.Id, index))!.Note;

    private HolderWait? AwaitedHolder(CampaignRecord campaign, int index, long micros) =>
        campaign.Activities[index] is { State: ActivityState.Queued, DelayMillis: > 0 }
        && _state.Ledger.WaitOf(campaign, index) is { } wait && wait.UntilMicros > micros ? wait : null;

    // What an activity waits for, without the deadline. The waits for a lease are those of its holder.
    private Wait? CauseOf(CampaignRecord campaign, int index, long micros)
    {
        if (NoteOf(campaign, index, micros) is { Text.Length: > 0, Facts.Wait: var noted })
        {
            return noted switch
            {
                { Kind: WaitKind.Lease } => new Wait(WaitKind.Lease, campaign.Activities[index].Holder.Agent.Text),
                { Kind: WaitKind.Suspension or WaitKind.IdleWorkers } or { IsOutage: true } =>
                    noted with { UntilMicros = 0 },
                _ => null,
            };
        }

        return _state.Ledger.Outages.Find(new ActivityId(campaign.Graph.Id, index)) is { } wait
            && wait.Outage.Kind != OutageKind.Permanent && campaign.Activities[index].State != ActivityState.Running
            && (wait.IsHeld || micros - campaign.Activities[index].ReadyMicros < LongTryMicros)
                ? wait.Outage.WaitUntil(0) : null;
    }

    private Stall Describe(CampaignRecord campaign, int index, Wait cause, long micros)
    {
        StatusNote note = LastNoteOf(campaign, index, micros);
        if (AwaitedHolder(campaign, index, micros) is { } wait)
        {
            return Create(campaign, index, cause.Awaited, note, RemedyFor(wait.Holder));
        }

        AgentId holder = campaign.Activities[index].Holder.Agent;
        string text = note.Facts.IsRead ? OlderTexts.WithoutClaim(note.Text) : note.Text;
        StatusFacts facts = StatusFacts.Of(cause with { UntilMicros = Stall.EndOf(note.Facts.Wait) });
        bool isLease = cause.Kind == WaitKind.Lease;
        if (isLease && _state.View.Find(holder) is not null && !_state.Ledger.IsSilent(holder))
        {
            string worker = note.Facts.Worker ?? "NAME";
            return Create(
                campaign, index, cause.Awaited, new($"at a worker of {holder}: {text}", facts with { Worker = worker }),
                (note.Facts.Cause == StatusCause.WorkerSuspended
                    ? "wait until the batch system resumes it; to start again elsewhere"
                    : $"repair the worker's network, or start it again; if {holder} has a new address, put a new "
                        + "'swarm worker token' into the worker's token file; if it is gone for good")
                + $", run 'swarm worker revoke {worker}' at {holder}");
        }

        if (HasResult(campaign, index))
        {
            StatusNote kept = new($"finished at {holder}, and the result is kept: {text}", facts);
            return Create(campaign, index, $"{cause.Awaited}, for a result", kept, RemedyFor(cause));
        }

        string tried = string.Join(
            ", ",
            _state.View.Members.Select(one => one.Agent).Where(one => campaign.HasFailedAt(index, one)).Take(MaxNamed));
        string reason =
            campaign.NoteOf(index).Text.Length > 0 && campaign.Activities[index].State.IsOpen() ? $"at {holder}: {text}"
            : cause.Kind == WaitKind.Disk && tried.Length > 0 ? $"tried at {tried}: {text}" : text;
        string remedy = !isLease ? RemedyFor(cause)
            : holder.IsSite && note.Facts.Covered is null ? "ask that site's operator to bring the host back"
            : holder.IsSite ? "repair the link, or run 'swarm site unlink' if that site is gone for good"
            : _state.Ledger.IsRestarting(campaign.Activities[index].Holder)
                ? $"{holder} was shut down or is restarting; start it if it is not back in a minute"
                : RemedyFor(holder);
        return Create(campaign, index, cause.Awaited, new(reason, facts), remedy);
    }

    private Stall DescribeUnplaced(CampaignRecord campaign, int index, IReadOnlyList<AgentId> draining)
    {
        ActivitySpec spec = campaign.Spec(index);
        (string Reason, string? Remedy)[] refusals =
        [
            .. from member in _state.View.Members
               let refusal = RefusalOf(member, campaign.Owner, spec, draining)
               orderby refusal?.Remedy is null
               select ($"{member.Agent}: {refusal?.Reason}", refusal?.Remedy),
        ];
        string other = AbsentFor(campaign.Owner, spec, isEvicted: true).FirstOrDefault() is { } evicted
            ? $"{evicted} after 'swarm agent pardon {evicted}'" : "an agent that can";
        IEnumerable<string> absent = AbsentFor(campaign.Owner, spec).DefaultIfEmpty(other);
        string remedy = refusals.FirstOrDefault().Remedy ?? $"start {string.Join(" or ", absent)}";
        string reasons = string.Join("; ", refusals.Take(MaxNamed).Select(one => one.Reason));
        StatusNote none = NoAgentFor(campaign.Owner, spec);
        StatusNote why = none with { Text = $"{none.Text} ({reasons})" };
        return Create(campaign, index, remedy, why, $"{remedy}, or cancel the work");
    }
}
