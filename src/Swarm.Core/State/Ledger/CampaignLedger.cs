using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The campaigns in the replicated state: a pure function of the log entries. An attempt is opened by a valid
/// assignment and closed exactly once: by its holder's result, by a revocation, or by a view that removes its holder
/// if it has no lease. Each change of an activity is numbered, so watchers at all agents see the same sequence.
/// </summary>
internal sealed partial class CampaignLedger
{
    // How many times longer a finished run that says what it waits for may go without a report.
    private const int StoringPace = 20;

    private const long IdleAgentWaitMicros = 5_000_000;
    private const long MaxAvoidMicros = 900_000_000;

    private readonly Func<ReplayLimits> _limits;
    private readonly Func<AgentId, Capabilities?> _capabilitiesOf;
    private readonly Func<AgentId, bool> _isEvicted;
    private readonly Func<ILinkedSites> _sites;
    private readonly Func<CampaignRecord, int, (SizeModel? Memory, SizeModel? Time)> _modelsOf;
    private readonly SortedDictionary<CampaignId, CampaignRecord> _campaigns = [];
    private readonly Dictionary<CampaignId, CampaignRecord> _byId = [];
    private readonly SortedDictionary<ActivityId, SortedSet<AgentId>> _missing = [];
    private readonly Dictionary<AgentId, (long MilliCores, long MovedMicros)> _held = [];
    private readonly ReuseFinder _finder;
    private readonly PoisonTaskTracker _losses;
    private ISchedulingPolicy _policy;
    private ulong _sequence;
    private long _micros;
    private long _workMicros;
    private int _protocol;

    internal CampaignLedger(
        Func<ReplayLimits> limits,
        ISchedulingPolicy policy,
        Func<AgentId, Capabilities?> capabilitiesOf,
        Func<AgentId, bool> isEvicted,
        Func<ILinkedSites> sites,
        Func<CampaignRecord, int, (SizeModel? Memory, SizeModel? Time)> modelsOf)
    {
        _sites = sites;
        _modelsOf = modelsOf;
        _limits = limits;
        _capabilitiesOf = capabilitiesOf;
        _isEvicted = isEvicted;
        _policy = policy;
        _finder = new ReuseFinder(capabilitiesOf, Find, () => _protocol);
        Archive = new ArchiveTransitions(this, _finder);
        Ready = new ReadySet(policy);
        Reuse = new ReuseTransitions(this, _finder, limits);
        _losses = new PoisonTaskTracker(limits, this);
        Instruments = new InstrumentTable(this);
        Services = new ServiceTable(this);
    }

    /// <summary>The activities that are ready to run.</summary>
    internal ReadySet Ready { get; }

    /// <summary>The report deadlines of the open attempts.</summary>
    internal DeadlineTable Deadlines { get; } = new();

    /// <summary>
    /// The agents that had an attempt revoked and have appended nothing since. They are assigned no work.
    /// </summary>
    internal SortedSet<AgentId> Silent { get; } = [];

    /// <summary>The transitions for reuse checks.</summary>
    internal ReuseTransitions Reuse { get; }

    /// <summary>Who has the instruments, and who waits for them.</summary>
    internal InstrumentTable Instruments { get; }

    /// <summary>Whose turn it is at each service.</summary>
    internal ServiceTable Services { get; }

    /// <summary>Finds earlier results.</summary>
    internal ReuseFinder Finder => _finder;

    /// <summary>The archived campaigns, and the transitions into and out of memory.</summary>
    internal ArchiveTransitions Archive { get; }

    /// <summary>The protocol version of the current entry.</summary>
    internal int Protocol => _protocol;

    /// <summary>The current view.</summary>
    internal MemberView View { get; private set; } = MemberView.None;

    /// <summary>The campaigns in memory, in order of their ids.</summary>
    internal IReadOnlyCollection<CampaignRecord> Campaigns => _campaigns.Values;

    /// <summary>The campaign of this id; null if it is unknown or archived.</summary>
    internal CampaignRecord? Find(CampaignId id) => _byId.GetValueOrDefault(id);

    /// <summary>Sets the position, time and protocol version of the next entry.</summary>
    internal void BeginEntry(ulong sequence, long brokerMicros, long workMicros, int protocol)
    {
        _protocol = protocol;
        _sequence = sequence;
        _micros = brokerMicros;
        _workMicros = workMicros;
    }

    /// <summary>Whether an attempt was revoked from an agent that has appended nothing since.</summary>
    internal bool IsSilent(AgentId agent) => Silent.Contains(agent);

    /// <summary>Why a suspected poison task may not be assigned to a member; null if it may.</summary>
    internal string? GetQuarantineReason(ActivityId activity, AgentId agent) =>
        _losses.GetRefusalReason(activity, agent, View);

    /// <summary>
    /// Whether an activity should avoid a member because it failed there and another member could run it. Members that
    /// have free cores and still do not take it are not waited for, since they may have a reason that the log does not
    /// show. The wait ends after 15 minutes, unless its whole step fails there.
    /// </summary>
    internal bool IsLeftToOthers(CampaignRecord campaign, int index, AgentId agent, long brokerMicros) =>
        IsAvoided(campaign, index, agent, brokerMicros)
        || (campaign.HasFailedAt(index, agent)
            && brokerMicros - campaign.Activities[index].BackoffEndMicros < MaxAvoidMicros
            && Takers(campaign, index, brokerMicros).Any());

    /// <summary>
    /// Whether a member with at least this much memory could run an activity and is not declining it.
    /// </summary>
    internal bool HasTakerWith(long memoryBytes, CampaignRecord campaign, int index, long brokerMicros) =>
        Takers(campaign, index, brokerMicros).Any(other => other.Capabilities.Resources.MemoryBytes >= memoryBytes);

    /// <summary>The members that could run an activity next, and are busy or about to bid for it.</summary>
    internal IEnumerable<Member> Takers(CampaignRecord campaign, int index, long brokerMicros) =>
        EligibleMembers.Others(campaign, index, View, Silent)
            .Where(other => !IsIdleButNotBidding(other, campaign, index, brokerMicros));

    /// <summary>Changes the policy, and orders the ready activities by it.</summary>
    internal void SetPolicy(ISchedulingPolicy policy)
    {
        _policy = policy;
        Ready.Reorder(policy);
    }

    private bool IsIdleButNotBidding(Member other, CampaignRecord campaign, int index, long brokerMicros)
    {
        long since = Math.Max(campaign.Activities[index].BackoffEndMicros, LastChangeMicros(other.Agent));
        ActivitySpec spec = campaign.Graph.Activities[index];
        long needed = other.Capabilities.Submits(spec) ? 0 : HeldMilliCores(other.Agent) + spec.Resources.MilliCores;
        return brokerMicros - since >= IdleAgentWaitMicros && needed <= other.Capabilities.Total.MilliCores;
    }

    /// <summary>The agents that were lost while they held an activity, in order of their names.</summary>
    internal IReadOnlyList<AgentId> LostWith(ActivityId activity) => _losses.LostWith(activity);

    /// <summary>Records that a process which was removed from the view is still alive.</summary>
    internal void OnProcessSurvived(MemberKey process) => _losses.OnProcessSurvived(process);

    /// <summary>Records that an agent appended an entry.</summary>
    internal void OnEntryFrom(AgentId author)
    {
        if (Silent.Remove(author))
        {
            AwaitReportsOf(author);
        }
    }

    /// <summary>Applies a submission.</summary>
    internal void Submit(LogEntry.CampaignSubmitted submitted, ApplyResult applied)
    {
        CampaignGraph graph = submitted.Graph;
        if (Archive.HeaderOf(graph.Id) is { } known)
        {
            applied.IgnoreReason = known.Body == submitted.Body && known.Owner == submitted.Owner.Name
                ? "the campaign was submitted before" : "another campaign was submitted under this id";
            return;
        }

        submitted = ClosedUnlessKnown(ExpansionTransitions.AsKnownIn(_protocol, submitted));
        if (IsRepeatedRun(submitted.Graph, submitted.Owner, submitted.Graph.Activities, applied))
        {
            return;
        }

        CampaignRecord campaign = new(submitted, _sequence, _micros)
        {
            HasControls = _protocol >= ProtocolVersion.CampaignControls,
            Program = submitted.Graph.Settings.IsOpen ? new() { HeardMicros = _micros } : null,
        };
        if (campaign.HasControls && graph.Settings.ResumeFrom is { } from
            && Find(from) is { } earlier && earlier.Owner.Name == campaign.Owner.Name)
        {
            campaign.Reuse.Resumes = from;
            FindRival(campaign);
        }

        if (_protocol >= ProtocolVersion.ContinuedDelegations && campaign.Hosted is { } hosted)
        {
            campaign.SetAttempt(campaign.Activities.Length - 1, hosted.Attempt);
        }

        Add(campaign);
        if (_finder.ResumedBy(campaign).FirstOrDefault() is { IsFinal: false } overtaken)
        {
            FindRival(overtaken);
            CloseResumed(overtaken, graph.Id, applied);
        }

        applied.Accepted = campaign;
        applied.Changes.EnsureCapacity(campaign.Activities.Length + 1);
        RecordChange(campaign, -1, ActivityState.Created, applied, ChangeReason.None);
        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            if (campaign.Owner.Site is { } site && campaign.Graph.Activities[i].Provided is { } provided)
            {
                Provide(campaign, i, site, provided.Manifest, applied);
            }
            else if (campaign.Activities[i].OpenParents == 0 && !applied.Unblocked.Contains(IdOf(campaign, i)))
            {
                MakeReady(campaign, i, applied);
            }
        }
    }

    /// <summary>Takes a campaign into memory.</summary>
    internal void Add(CampaignRecord campaign)
    {
        _campaigns.Add(campaign.Graph.Id, campaign);
        _byId.Add(campaign.Graph.Id, campaign);
    }

    /// <summary>Removes a finished campaign from memory.</summary>
    internal void Remove(CampaignRecord campaign)
    {
        _losses.Forget(campaign);
        _missing.RemoveWhere((producer, _) => producer.Campaign == campaign.Graph.Id);
        _waits.RemoveWhere((producer, _) => producer.Campaign == campaign.Graph.Id);
        _campaigns.Remove(campaign.Graph.Id);
        _byId.Remove(campaign.Graph.Id);
    }

    /// <summary>Applies the cancellation of a campaign.</summary>
    internal void Cancel(LogEntry.CampaignCanceled canceled, ApplyResult applied)
    {
        if (Find(canceled.Campaign) is not { IsFinal: false } campaign)
        {
            applied.IgnoreReason = "there is nothing to cancel";
            return;
        }

        applied.IgnoreReason = campaign.AcceptRequest(canceled.Requester, "cancel it");
        if (applied.IgnoreReason is not null
            || (canceled.IsSafe && TryStop(campaign, ProgramState.Canceled, canceled.Reason, applied)))
        {
            return;
        }

        if (campaign.Program is { IsOpen: true } program)
        {
            program.State = ProgramState.Canceled;
            program.Failures.Clear();
            if (program.HasCleanUp)
            {
                campaign.RootCauseMessage = $"it was ended at once, without its clean-up: {canceled.Reason}";
            }
        }

        ChangeReason reason = new(ErrorCode.Canceled, canceled.Reason);
        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            if (!campaign.Activities[i].State.IsFinal())
            {
                Close(campaign, i, false, applied);
                Finish(campaign, i, ActivityState.Canceled, reason, applied);
            }
        }

        OutdatedReaders.WithdrawUnreplaced(
            this, applied, (_, reader, _) => Finish(campaign, reader, ActivityState.Canceled, reason, applied));
        EndIfFinal(campaign, applied);
    }

    /// <summary>Applies the cancellation of some activities.</summary>
    internal void Cancel(LogEntry.ActivitiesCanceled canceled, ApplyResult applied)
    {
        CampaignRecord? campaign = Find(canceled.Campaign);
        SortedSet<int> chosen = campaign is null ? []
            : [.. canceled.Activities.Where(i => IsIndex(campaign, i) && !campaign.Activities[i].State.IsFinal())];
        applied.IgnoreReason = chosen.Count == 0
            ? "there is nothing to cancel" : campaign!.AcceptRequest(canceled.Requester, "cancel its activities");
        if (applied.IgnoreReason is not null)
        {
            return;
        }

        CancelEach(campaign!, chosen, canceled.Reason, applied);
        EndIfFinal(campaign!, applied);
    }

    // All named activities first, so that one that depends on another is canceled and not skipped.
    private void CancelEach(CampaignRecord campaign, SortedSet<int> chosen, string why, ApplyResult applied)
    {
        foreach (int index in chosen)
        {
            Close(campaign, index, false, applied);
            Finish(campaign, index, ActivityState.Canceled, new ChangeReason(ErrorCode.Canceled, why), applied);
        }

        foreach (int index in chosen)
        {
            SkipDependents(campaign, index, index, applied);
        }
    }

    /// <summary>Applies a retry request.</summary>
    internal void Retry(AgentId author, LogEntry.CampaignRetried retried, ApplyResult applied)
    {
        CampaignRecord? campaign = Find(retried.Campaign);
        SortedSet<int> lost = campaign is null || !ReportsLosses(retried)
            ? [] : RetrySelector.LostIn(campaign, retried.Lost, _protocol);
        Attempt? hosted = campaign?.Program is null ? null : retried.Attempt;
        SortedSet<int> chosen =
            campaign is null ? [] : RetrySelector.Of(campaign, hosted is null ? retried.Activities : [-1], lost);
        if (chosen.Count == 0)
        {
            applied.IgnoreReason = "there is nothing to retry";
            return;
        }

        applied.IgnoreReason = hosted is { } attempt ? GetHostProblem(campaign!, author, attempt)
            : campaign!.AcceptRequest(retried.Requester, "retry it");
        if (applied.IgnoreReason is not null)
        {
            return;
        }

        campaign!.State = ActivityState.Running;
        campaign.EndedMicros = 0;
        campaign.RootCause = -1;
        campaign.RootCauseMessage = "";
        HookTransitions.Rearm(campaign, chosen);
        FindRival(campaign);
        foreach (int named in retried.Activities.Where(one => chosen.Contains(one) && StartsOnce(campaign, one)))
        {
            campaign.Starts.Allow(named);
        }

        RecordChange(campaign, -1, ActivityState.Running, applied, ChangeReason.None);
        ReopenGaps(campaign, chosen, applied);
        foreach (int index in lost)
        {
            ReopenLost(campaign, index, applied);
        }

        foreach (int index in chosen)
        {
            Reset(campaign, index);
        }

        foreach (int index in chosen)
        {
            AwaitParents(campaign, index, applied);
            if (campaign.Activities[index].State == ActivityState.Created)
            {
                // Watchers still show its previous final state.
                RecordChange(campaign, index, ActivityState.Created, applied, ChangeReason.None);
            }
        }
    }

    /// <summary>Gives an activity that has ended a new attempt, without its earlier failures.</summary>
    internal void Reset(CampaignRecord campaign, int index)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        campaign.AdvanceAttempt(index);
        record.Tries = 0;
        record.Releases = 0;
        record.DelayMillis = 0;
        campaign.ClearFailedAt(index);
        campaign.Program?.Excused.Remove(index);
        campaign.Program?.Failures.Remove(index);
        _losses.Forget(campaign, index);
        campaign.Set(index, ActivityState.Created);
    }

    /// <summary>Applies one assignment or revocation of a decision.</summary>
    internal void Assign(BatchItem item, ApplyResult applied)
    {
        if (!HasEffect(item))
        {
            return;
        }

        CampaignRecord campaign = Find(item.Activity.Campaign)!;
        if (item.IsRevocation)
        {
            Revoke(campaign, item.Activity.Index, applied);
        }
        else
        {
            OpenAttempt(campaign, item.Activity.Index, item.Winner);
            applied.Opened.Add((item.Activity, item.Attempt, item.Winner));
            RecordChange(
                campaign, item.Activity.Index, ActivityState.Assigned, applied, ChangeReason.None);
            StartCampaign(campaign, applied);
        }
    }

    /// <summary>Whether an assignment or revocation changes the current state. Otherwise it is ignored.</summary>
    internal bool HasEffect(BatchItem item)
    {
        if (Find(item.Activity.Campaign) is not { } campaign || !IsIndex(campaign, item.Activity.Index))
        {
            return false;
        }

        int index = item.Activity.Index;
        ref readonly ActivityRecord record = ref campaign.Activities[index];
        if (record.Attempt != item.Attempt)
        {
            return false;
        }

        // Checked against the current state, so a report that arrived in time cancels a revocation.
        return item.IsRevocation ? record.State.IsOpen() && record.DeadlineMicros < _workMicros
            : record.State == ActivityState.Queued && View.Has(item.Winner)
                && Ready.Limits.Admits(campaign, index)
                && GetQuarantineReason(item.Activity, item.Winner.Agent) is null
                && !IsLeftToOthers(campaign, index, item.Winner.Agent, _micros);
    }

    /// <summary>Applies a progress report.</summary>
    internal void Report(MemberKey author, RunReport report, ApplyResult applied)
    {
        if (!IsOpen(report.Activity, report.Attempt, author, out CampaignRecord campaign))
        {
            AddUsage(author, report, applied);
            if (!EndsWorkerLease(author, report))
            {
                OnWorkerHeard(author, report.Activity, report.Attempt, isLost: false, applied);
            }

            return;
        }

        int index = report.Activity.Index;
        if (EndsWorkerLease(author, report) && !campaign.IsReuseCheck(index))
        {
            TakeFromWorker(campaign, index, report, applied);
            return;
        }

        if (report.Facts.Wait?.Kind == WaitKind.Start && StartsOnce(campaign, index)
            && !TryGrantStart(campaign, index, applied))
        {
            return;
        }

        ref ActivityRecord record = ref campaign.Activities[index];
        ClearDeadline(campaign, index);
        RenewLease(campaign, index, report);
        SetNote(campaign, index, new StatusNote(report.Note, report.Facts));
        Save(campaign, index, report.Checkpoint);
        SetMeasuredSize(campaign, index, report.InputBytes);
        bool forward = report.State is ActivityState.StagingIn or ActivityState.Running && report.State > record.State;
        if (forward)
        {
            record.BeganMicros = _micros;
            record.BeganWorkMicros = _workMicros;
            campaign.Set(index, report.State);
            RecordChange(campaign, index, report.State, applied, PlaceOf(campaign.NoteOf(index)));
        }

        // A run that is staging again has no program running, and may store or upload for days.
        bool isLimited = report.State == ActivityState.Running || _protocol < ProtocolVersion.Leases;
        int pace = !isLimited && record.State == ActivityState.Running && report.Note.Length > 0 ? StoringPace : 1;
        SetDeadline(campaign, index, pace * _limits().ProgressWaitMicros, isLimited);
    }

    /// <summary>Applies a result.</summary>
    internal void End(MemberKey author, RunResult result, ApplyResult applied)
    {
        if (!IsOpen(result.Activity, result.Attempt, author, out CampaignRecord campaign))
        {
            applied.Refused.Add((result.Activity, result.Attempt));
            OnWorkerHeard(author, result.Activity, result.Attempt, result.Outcome is ActivityOutcome.Released, applied);
            return;
        }

        int index = result.Activity.Index;
        if (Services.IsBehind(campaign, index))
        {
            TakeBack(campaign, index, applied);
            AwaitParents(campaign, index, applied);
            return;
        }

        result = HasFacts ? result : result with { Outcome = result.Outcome.AsRead() };
        if (TryAwaitOutage(campaign, index, result.Outcome, applied))
        {
            Save(campaign, index, checkpoint: result.Checkpoint);
            return;
        }

        if (campaign.IsReuseCheck(index))
        {
            Reuse.EndCheck(campaign, index, result.Outcome, applied);
            if (campaign.Activities[index].State == ActivityState.Completed)
            {
                _losses.Forget(campaign, index);
            }

            EndIfFinal(campaign, applied);
            return;
        }

        result = ExpansionTransitions.Commit(this, campaign, result, applied);
        Save(campaign, index, result.Checkpoint);
        AttemptLease? lease = _leases.TryGetValue(result.Activity, out AttemptLease known) ? known : null;
        Close(campaign, index, result.Outcome is ActivityOutcome.Succeeded, applied);
        if (result.Outcome is not ActivityOutcome.Released)
        {
            CreditService(campaign, index);
        }

        switch (result.Outcome)
        {
            case ActivityOutcome.Succeeded succeeded:
                _losses.Forget(campaign, index);
                SetMeasuredSize(campaign, index, succeeded.Figures.InputBytes);
                Provenance? seen = result.Provenance is { IsAtHome: true } claimed && !author.Agent.IsSite
                    ? claimed with { IsAtHome = false } : result.Provenance;
                campaign.Reuse.Produce(index, seen, campaign.HasControls && succeeded.Figures.IsReused);
                OutputManifest outputs = _protocol >= ProtocolVersion.LoggedValues && !author.Agent.IsSite
                    ? succeeded.Outputs : succeeded.Outputs.WithoutContent();
                Complete(campaign, index, succeeded with { Outputs = outputs }, applied);
                break;
            case ActivityOutcome.Failed failed:
                SetMeasuredSize(campaign, index, failed.Figures.InputBytes);
                Fail(campaign, index, failed, applied);
                break;
            case ActivityOutcome.Released { Facts.Cause: StatusCause.GivenBack } when MayGiveBack(campaign, index):
                OnGivenBack(campaign, index, applied);
                break;
            case ActivityOutcome.Released { Code: ErrorCode.AgentLost } gone when lease is { } && !author.Agent.IsSite:
                OnHolderLost(campaign, index, ChangeReason.Of(gone), lease.Value.IsRestart, applied);
                break;
            case ActivityOutcome.Released released when LossesIn(campaign, result) is { } lost:
                OnInputsLost(campaign, index, ChangeReason.Of(released), lost, applied);
                break;
            case ActivityOutcome.Released released:
                Release(campaign, index, released, applied);
                break;
            default:
                throw Invariant.Unreachable(result.Outcome);
        }

        EndIfFinal(campaign, applied);
    }

    private static void Save(CampaignRecord campaign, int index, SavedCheckpoint? checkpoint)
    {
        if (checkpoint is not null && campaign.HasControls && campaign.Graph.Activities[index].Checkpoint is not null)
        {
            campaign.Checkpoints.Set(index, checkpoint);
        }
    }

    /// <summary>Applies a new view. Removed members' attempts are awaited, requeued or quarantined.</summary>
    /// <param name="view">The view.</param>
    /// <param name="hasLeftOrderly">Whether a removed agent was evicted or left voluntarily.</param>
    /// <param name="applied">Receives the changes.</param>
    internal void OnViewChanged(MemberView view, Func<AgentId, bool> hasLeftOrderly, ApplyResult applied)
    {
        View = view;
        Ready.OnViewChanged(view);
        foreach (CampaignRecord campaign in _campaigns.Values.Where(campaign => !campaign.IsFinal))
        {
            for (int i = 0; i < campaign.Activities.Length; i++)
            {
                if (campaign.Activities[i].State.IsOpen() && !view.Has(campaign.Activities[i].Holder)
                    && !campaign.Activities[i].Holder.Agent.IsSite)
                {
                    AgentId holder = campaign.Activities[i].Holder.Agent;
                    if (OutlivesHolder(campaign, i, hasLeftOrderly(holder), applied))
                    {
                        continue;
                    }

                    ChangeReason reason = view.Find(holder) is null
                        ? Lost(StatusCause.AgentRemoved, $"{holder} is no longer in the swarm")
                        : Lost(StatusCause.AgentRestarted, $"{holder} was restarted");
                    TakeFromAbsent(campaign, i, reason, hasLeftOrderly(holder), applied);
                }
            }

            EndIfFinal(campaign, applied);
        }
    }

    /// <summary>Takes the same members with other workers.</summary>
    internal void OnWorkersChanged(MemberView view) => Ready.OnWorkersChanged(View = view);

    private static ChangeReason Lost(StatusCause cause, string message) =>
        ChangeReason.Of(ErrorCode.AgentLost, cause, message);

    private void TakeFromAbsent(
        CampaignRecord campaign, int index, ChangeReason reason, bool isOrderly, ApplyResult applied) =>
        TakeAway(campaign, index, applied, () => OnHolderLost(campaign, index, reason, isOrderly, applied));

    private void OnHolderLost(
        CampaignRecord campaign, int index, ChangeReason reason, bool isOrderly, ApplyResult applied)
    {
        MemberKey holder = campaign.Activities[index].Holder;
        if (!isOrderly && !campaign.IsReuseCheck(index) && !Services.IsBehind(campaign, index)
            && _losses.Add(campaign, index, holder) is { } quarantine)
        {
            FailPermanently(campaign, index, new ChangeReason(ErrorCode.Quarantined, quarantine), applied);
        }
        else
        {
            Requeue(campaign, index, reason, applied);
        }
    }

    /// <summary>Assigns waiting reuse checks. Called at the end of each entry.</summary>
    internal void AssignChecks(ApplyResult applied) => Reuse.AssignChecks(_micros, applied);

    /// <summary>Whether an attempt is ready.</summary>
    internal bool IsReady(ActivityId activity, Attempt attempt) =>
        Find(activity.Campaign) is { } campaign && IsIndex(campaign, activity.Index)
        && campaign.Activities[activity.Index] is { State: ActivityState.Queued, Attempt: var ready }
        && ready == attempt;

    /// <summary>Whether an attempt is ready now or was ready earlier.</summary>
    internal bool WasReady(ActivityId activity, Attempt attempt)
    {
        if (Find(activity.Campaign) is not { } campaign || !IsIndex(campaign, activity.Index))
        {
            return false;
        }

        ActivityRecord record = campaign.Activities[activity.Index];
        return attempt < record.Attempt
            || (attempt == record.Attempt && (record.State != ActivityState.Created || record.WasReady));
    }

    /// <summary>Whether an attempt's holder has missed a report deadline, now or earlier.</summary>
    internal bool IsOverdue(ActivityId activity, Attempt attempt)
    {
        if (Find(activity.Campaign) is not { } campaign || !IsIndex(campaign, activity.Index))
        {
            return false;
        }

        ActivityRecord record = campaign.Activities[activity.Index];
        return attempt < record.Attempt
            || (attempt == record.Attempt
                && (record.WasLate || (record.State.IsOpen() && record.DeadlineMicros < _workMicros)));
    }

    /// <summary>The revocations of a bucket's overdue attempts.</summary>
    internal IEnumerable<BatchItem> OverdueIn(int bucket) => Deadlines.FirstMicros >= _workMicros ? []
        : Deadlines.Before(_workMicros)
            .Where(activity => RendezvousHash.Bucket(activity, View) == bucket)
            .Select(activity => new BatchItem(
                activity, Find(activity.Campaign)!.Activities[activity.Index].Attempt, default));

    /// <summary>Whether this attempt is open at this member.</summary>
    internal bool IsOpen(ActivityId activity, Attempt attempt, MemberKey holder, out CampaignRecord campaign)
    {
        campaign = Find(activity.Campaign)!;
        if (campaign is null || !IsIndex(campaign, activity.Index))
        {
            return false;
        }

        ActivityRecord record = campaign.Activities[activity.Index];
        return record.State.IsOpen() && record.Attempt == attempt && record.Holder == holder && !IsFenced(holder);
    }

    private static bool IsIndex(CampaignRecord campaign, int index) => (uint)index < (uint)campaign.Activities.Length;

    /// <summary>Sets the deadline for the holder's next report, capped by the run's time limit.</summary>
    internal void SetDeadline(CampaignRecord campaign, int index, long waitMicros, bool isLimited = true)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        if (record.Holder.Agent.IsSite)
        {
            // A site's attempts are taken back together, when its link has been down for too long.
            record.DeadlineMicros = long.MaxValue;
            return;
        }

        record.DeadlineMicros = _workMicros + waitMicros;
        if (isLimited && LimitEndMicros(campaign, index) is { } end)
        {
            record.DeadlineMicros = Math.Min(record.DeadlineMicros, end);
        }

        Deadlines.Add(campaign, index);
    }

    private long? LimitEndMicros(CampaignRecord campaign, int index) =>
        campaign.Activities[index] is { State: ActivityState.Running } record
        && campaign.AttemptSpec(index) is { TimeLimit: { } limit } spec
            ? record.BeganWorkMicros + (long)limit.TotalMicroseconds + _limits().LimitGraceMicros
                + (campaign.HasControls ? (long)(spec.Checkpoint?.Grace?.TotalMicroseconds ?? 0) : 0)
            : null;

    /// <summary>Clears the deadline and records whether it was missed.</summary>
    private void ClearDeadline(CampaignRecord campaign, int index)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        if (!record.Holder.Agent.IsSite)
        {
            Deadlines.Remove(campaign, index);
        }

        record.WasLate |= record.DeadlineMicros < _workMicros;
    }

    /// <summary>The total millicores of an agent's open attempts.</summary>
    internal long HeldMilliCores(AgentId agent) => _held.GetValueOrDefault(agent).MilliCores;

    /// <summary>When an attempt was last opened or closed at an agent, in broker time; 0 if never.</summary>
    private long LastChangeMicros(AgentId agent) => _held.GetValueOrDefault(agent).MovedMicros;

    /// <summary>Completes an activity and makes ready the children that waited only for it.</summary>
    internal void Complete(CampaignRecord campaign, int index, ActivityOutcome.Succeeded succeeded, ApplyResult applied)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        campaign.SetOutputs(index, succeeded.Outputs);
        record.BeganMicros = _micros - succeeded.Figures.RunMicros - succeeded.Figures.KeepMicros;
        campaign.Set(index, ActivityState.Completed);
        if (_protocol >= ProtocolVersion.LostOutputs)
        {
            record.RunMillis = RunMillisOf(campaign, index, succeeded.Figures);
        }

        UseStart(campaign, index);
        campaign.Checkpoints.Set(index, null);
        _missing.Remove(new ActivityId(campaign.Graph.Id, index));
        if (!campaign.IsReused(index))
        {
            if (!campaign.Failures.IsEmpty)
            {
                campaign.Failures.AddSuccess(campaign.KindOf(index), record.Holder.Agent.Text);
            }

            applied.Ended.Add(new EndedRun(
                campaign.Graph,
                index,
                record.Holder.Agent,
                AtSpeedOne(campaign, index, succeeded.Figures.RunMicros),
                succeeded.Outputs.TotalBytes)
            {
                Owner = campaign.Owner.Name,
                InputBytes = campaign.Sizes.InputBytesOf(index),
                PeakMemoryBytes = succeeded.Figures.Usage.PeakMemoryBytes,
            });
        }

        if (campaign.Reuse.OriginOf(index) is null)
        {
            _finder.Add(campaign, index);
        }

        succeeded = succeeded.WithWarning(OutdatedReaders.WarnOfSingleStarts(campaign, index));
        ChangeReason reason = _protocol >= ProtocolVersion.Warnings ? ChangeReason.Of(succeeded) : ChangeReason.None;
        RecordChange(campaign, index, ActivityState.Completed, applied, reason with { Figures = succeeded.Figures });
        campaign.Reuse.Outdated.Remove(index);
        OutdatedReaders.MarkWithoutResult(this, campaign, index, applied);
        int[] readers = OutdatedReaders.Of(this, campaign, index);
        int[] outdated = ApprovalTransitions.WithdrawOutdated(this, campaign, index, readers);
        foreach (int child in campaign.Graph.Children(index))
        {
            if (campaign.Graph.OptionalParents.Any(child))
            {
                OnParentEnded(campaign, child, applied);
            }
            else if (campaign.Activities[child].State == ActivityState.Created
                && --campaign.Activities[child].OpenParents == 0)
            {
                MakeReady(campaign, child, applied);
            }
        }

        OutdatedReaders.RunAgain(this, campaign, readers, index, applied);
        ApprovalTransitions.AskAgain(this, campaign, outdated, index, applied);
    }

    /// <summary>Handles a failed attempt, retrying it as far as its policy allows.</summary>
    private void Fail(CampaignRecord campaign, int index, ActivityOutcome.Failed failed, ApplyResult applied)
    {
        LearnFromKill(campaign, index, failed, applied);
        if (TryEnlarge(campaign, index, failed, applied))
        {
            return;
        }

        ref ActivityRecord record = ref campaign.Activities[index];
        campaign.MarkFailedAt(index, record.Holder.Agent);
        applied.Ended.Add(new EndedRun(campaign.Graph, index, record.Holder.Agent, -1));
        bool mayMove = CountFailure(campaign, index, failed) || IsKilledProgram(campaign, index, failed.Code)
            || EligibleMembers.ShouldTryAnother(campaign, index, failed.Code, View, Silent);
        if (failed.Code.IsInfrastructure() || (mayMove && !campaign.Starts.IsUsed(index)))
        {
            Requeue(campaign, index, ChangeReason.Of(failed), applied);
        }
        else if (failed.Code.IsRetryable() && record.Tries < campaign.Graph.Activities[index].Retries)
        {
            record.Tries++;
            string next = campaign.HasControls
                ? RetryEscalation.Apply(campaign, index, failed.Code, View, Sites, _micros, _protocol) : "";
            Retry(campaign, index, failed, next, applied);
        }
        else
        {
            FailPermanently(campaign, index, ChangeReason.Of(failed) with { Figures = failed.Figures }, applied);
        }
    }

    /// <summary>Records a failed attempt with a clause on the next one, and starts that.</summary>
    private void Retry(
        CampaignRecord campaign, int index, ActivityOutcome.Failed failed, string next, ApplyResult applied)
    {
        string message = FailureMessage.AfterCause(failed.Message, next);
        ChangeReason reason = ChangeReason.Of(failed) with { Message = message, Figures = failed.Figures };
        RecordChange(campaign, index, ActivityState.Failed, applied, reason, isRetried: true);
        campaign.AdvanceAttempt(index);
        campaign.Set(index, ActivityState.Created);
        AwaitParents(campaign, index, applied);
    }

    /// <summary>Handles an attempt that its holder released.</summary>
    private void Release(CampaignRecord campaign, int index, ActivityOutcome.Released released, ApplyResult applied)
    {
        if (released.Code == ErrorCode.InputMissing && campaign.Owner.Site is not null)
        {
            // Only the delegating site can send the input again.
            FailPermanently(campaign, index, ChangeReason.Of(released), applied);
            return;
        }

        ActivityId producer = new(campaign.Graph.Id, released.MissingProducer);
        bool missing = released.Code == ErrorCode.InputMissing && producer.Index >= 0
            && campaign.Graph.Parents(index).Contains(producer.Index);
        AgentId holder = campaign.Activities[index].Holder.Agent;
        bool gone = missing && IsMissingForAll(campaign, producer, index, holder);

        bool lostWorker = released.Code == ErrorCode.JobLost && _protocol >= ProtocolVersion.Workers;
        bool badWorker = _protocol >= ProtocolVersion.BadNodes && released.Facts.Worker is not null;
        if (!missing && !lostWorker && !badWorker && released.Code != ErrorCode.Draining)
        {
            applied.Ended.Add(new EndedRun(campaign.Graph, index, holder, -1));
        }

        // This applies to a missing input too: other agents must try next, so that several can confirm that it is
        // missing. An agent that stops bids for nothing until it is back, and is then as good as any.
        bool hasStopped = released.Code == ErrorCode.Draining || released.Facts.Cause == StatusCause.HostShutDown;
        if (!hasStopped || _protocol < ProtocolVersion.BlamelessStops || holder.IsSite)
        {
            campaign.MarkFailedAt(index, holder);
        }

        if (!TryNextAttempt(campaign, index, ChangeReason.Of(released), applied))
        {
            return;
        }

        if (gone && campaign.Activities[producer.Index].Holder is { Agent.IsSite: true } site)
        {
            RecomputeInputs(campaign, index, site, producer.Index, ChangeReason.Of(released), applied);
        }
        else if (gone)
        {
            if (campaign.IsReused(producer.Index) || campaign.Graph.Activities[producer.Index].IsRepeatable)
            {
                campaign.Reuse.MustRun(producer.Index, "no agent holds its outputs any more");
            }

            Reopen(campaign, producer.Index, applied);
            Requeue(campaign, producer.Index, ChangeReason.Of(released), applied);
        }

        // The producer may just have failed permanently, which skips this activity.
        if (!campaign.Activities[index].State.IsFinal())
        {
            AwaitParents(campaign, index, applied);
        }
    }

    private bool IsMissingForAll(CampaignRecord campaign, ActivityId producer, int index, AgentId witness)
    {
        if (campaign.Activities[producer.Index].State != ActivityState.Completed)
        {
            return false;
        }

        SortedSet<AgentId> witnesses = WitnessesOf(campaign, producer.Index);
        witnesses.Add(witness);
        return witnesses.Count >= EligibleMembers.RequiredWitnesses(campaign, index, View, _limits().MaxReleases);
    }

    /// <summary>Withdraws the result of a completed activity; its readers wait for it again.</summary>
    internal void Reopen(CampaignRecord campaign, int producer, ApplyResult applied)
    {
        _missing.Remove(new ActivityId(campaign.Graph.Id, producer));
        _waits.Remove(new ActivityId(campaign.Graph.Id, producer));
        if (_protocol >= ProtocolVersion.LostOutputs)
        {
            campaign.Activities[producer].RunMillis = 0;
        }

        foreach (int child in campaign.Graph.Children(producer))
        {
            AwaitAgain(campaign, child, producer, campaign.Activities[producer].Outputs!, applied);
        }

        campaign.SetOutputs(producer, null);
        campaign.Reuse.Forget(producer);
    }

    /// <summary>Makes an activity wait for a parent that runs again, or else records what it got from it.</summary>
    private void AwaitAgain(CampaignRecord campaign, int child, int producer, OutputManifest read, ApplyResult applied)
    {
        ref ActivityRecord record = ref campaign.Activities[child];
        if (record.State == ActivityState.Queued)
        {
            Ready.Remove(campaign.Ready(child));
            campaign.Set(child, ActivityState.Created);
            RecordChange(campaign, child, ActivityState.Created, applied, ChangeReason.None);
        }

        ResetPause(campaign, child);
        Instruments.Dequeue(campaign, child);
        Services.OnMoved(campaign, child);
        record.OpenParents += record.State == ActivityState.Created ? 1 : 0;
        bool mayHaveRun = _protocol >= ProtocolVersion.UnreplacedResults && record.Attempt != Attempt.First;
        if (record.State != ActivityState.Created || mayHaveRun || ApprovalTransitions.IsGiven(this, campaign, child))
        {
            campaign.Reuse.ReplaceInput(child, producer, read);
        }
    }

    /// <summary>Revokes an attempt from a holder that reports no progress, or whose lease has ended.</summary>
    private void Revoke(CampaignRecord campaign, int index, ApplyResult applied)
    {
        AgentId holder = campaign.Activities[index].Holder.Agent;
        if (IsFenced(campaign.Activities[index].Holder))
        {
            ChangeReason reason = _isEvicted(holder) ? Lost(StatusCause.AgentEvicted, $"{holder} was evicted")
                : Lost(StatusCause.LeaseEnded, $"{holder} did not return within the lease");
            TakeFromAbsent(campaign, index, reason, _isEvicted(holder), applied);
        }
        else if (OutlivesDeadline(campaign, index))
        {
            Silent.Add(holder);
        }
        else
        {
            campaign.MarkFailedAt(index, holder);
            Silent.Add(holder);
            applied.Ended.Add(new EndedRun(campaign.Graph, index, holder, -1));
            ChangeReason reason = new(ErrorCode.NoProgress, "its agent reported no progress");
            TakeAway(campaign, index, applied, () => Requeue(campaign, index, reason, applied));
            EndIfFinal(campaign, applied);
        }
    }

    /// <summary>Requeues an activity. After too many requeues it fails with the last reason.</summary>
    private void Requeue(CampaignRecord campaign, int index, ChangeReason reason, ApplyResult applied)
    {
        if (TryNextAttempt(campaign, index, reason, applied))
        {
            AwaitParents(campaign, index, applied);
        }
    }

    private bool TryNextAttempt(CampaignRecord campaign, int index, ChangeReason reason, ApplyResult applied)
    {
        if (campaign.IsReuseCheck(index) || Services.IsBehind(campaign, index))
        {
            NextAttempt(campaign, index, campaign.IsReuseCheck(index) ? reason : s_outOfTurn, applied);
            return true;
        }

        if (campaign.Starts.IsUsed(index))
        {
            FailInsteadOfStart(campaign, index, reason, applied);
            return false;
        }

        if (ServiceTable.CannotRestart(campaign, index))
        {
            FailPermanently(campaign, index, reason, applied);
            return false;
        }

        // An interrupted attempt that advanced its checkpoint was not in vain: a long run may outlast many pilots.
        bool hasAdvanced = campaign.Checkpoints.TakeProgress(index)
            && reason.Code is ErrorCode.Draining or ErrorCode.JobLost or ErrorCode.AgentLost;
        ref ActivityRecord record = ref campaign.Activities[index];
        record.Releases = (ushort)(hasAdvanced ? 1 : record.Releases + (IsSpreadOut(record, reason.Code) ? 0 : 1));
        if (record.Releases > _limits().MaxReleases)
        {
            string message = $"requeued {record.Releases} times; last: {reason.Message}";
            StatusFacts facts = reason.Facts with { LastCode = reason.Code };
            FailPermanently(campaign, index, new(ErrorCode.TooManyReleases, message) { Facts = facts }, applied);
            return false;
        }

        NextAttempt(campaign, index, reason, applied);
        return true;
    }

    /// <summary>Ends an attempt without a result; the activity is created again.</summary>
    internal void NextAttempt(CampaignRecord campaign, int index, ChangeReason reason, ApplyResult applied)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        RecordChange(campaign, index, ActivityState.Created, applied, reason);
        campaign.AdvanceAttempt(index);
        campaign.Set(index, ActivityState.Created);
    }

    /// <summary>Fails an activity permanently and skips its dependents.</summary>
    private void FailPermanently(CampaignRecord campaign, int index, ChangeReason reason, ApplyResult applied)
    {
        if (campaign.Program is { IsOpen: true } program && campaign.Graph.Activities[index].Hook is null)
        {
            program.Failures[index] = reason.Message;
        }
        else if (campaign.RootCause < 0 && campaign.RootCauseMessage.Length == 0
            && campaign.Graph.Activities[index].Hook is null && campaign.Program?.Excused.Contains(index) != true)
        {
            campaign.RootCause = index;
            campaign.RootCauseMessage = reason.Message;
        }

        Finish(campaign, index, ActivityState.Failed, reason, applied);
        SkipDependents(campaign, index, index, applied);
    }

    /// <summary>Skips the activities that depend on one that will not complete.</summary>
    private void SkipDependents(CampaignRecord campaign, int index, int cause, ApplyResult applied)
    {
        string because = $"'{campaign.Graph.Activities[cause].Name}' {Describe(campaign.Activities[cause].State)}";
        Stack<int> below = new([index]);
        while (below.TryPop(out int node))
        {
            foreach (int child in campaign.Graph.Children(node))
            {
                if (CanRunWithout(campaign, child, node))
                {
                    OnParentEnded(campaign, child, applied);
                }
                else if (!campaign.Activities[child].State.IsFinal() && !campaign.Starts.IsUsed(child))
                {
                    // A single start that is under way has its inputs, and is not wasted.
                    Close(campaign, child, false, applied);
                    Finish(
                        campaign, child, ActivityState.Skipped, new ChangeReason(ErrorCode.Skipped, because), applied);
                    below.Push(child);
                }
            }
        }
    }

    private static string Describe(ActivityState state) => state switch
    {
        ActivityState.Failed => "failed",
        ActivityState.Canceled => "was canceled",
        _ => "was skipped",
    };

    /// <summary>
    /// Makes a created activity ready if all its parents are completed. The parents are recounted because some may have
    /// been reopened. If one of them did not succeed, the activity is skipped, unless it can run without that one.
    /// </summary>
    internal void AwaitParents(CampaignRecord campaign, int index, ApplyResult applied)
    {
        applied.Unblocked.Remove(new ActivityId(campaign.Graph.Id, index));
        Services.OnMoved(campaign, index);
        int open = 0;
        foreach (int parent in campaign.Graph.Parents(index))
        {
            if (IsLeftOut(campaign, index, parent))
            {
                continue;
            }

            ActivityState state = campaign.Activities[parent].State;
            open += state == ActivityState.Completed ? 0 : 1;
            if (state.IsFinal() && state != ActivityState.Completed)
            {
                string because = $"'{campaign.Graph.Activities[parent].Name}' {Describe(state)}";
                Finish(campaign, index, ActivityState.Skipped, new ChangeReason(ErrorCode.Skipped, because), applied);
                SkipDependents(campaign, index, parent, applied);
                return;
            }
        }

        campaign.Activities[index].OpenParents = open;
        if (open == 0)
        {
            MakeReady(campaign, index, applied);
        }
    }

    /// <summary>Adds an activity to the ready set, unless a reuse check intercepts it.</summary>
    internal void MakeReady(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (HookTransitions.IsHeld(campaign, index)
            || IsHeldByOutage(campaign, index)
            || HasEndedInPast(campaign, index, applied)
            || Services.Intercept(campaign, index)
            || Reuse.Intercept(campaign, index, applied)
            || IsStartRefused(campaign, index, applied)
            || IsHeldByPause(campaign, index, applied)
            || ApprovalTransitions.Intercept(campaign, index, applied)
            || Instruments.Intercept(campaign, index))
        {
            return;
        }

        SizeReady(campaign, index);
        ref ActivityRecord record = ref campaign.Activities[index];
        record.ReadyMicros = _micros;
        record.ReadySequence = _sequence;
        record.WasReady = true;
        record.Holder = default;
        record.Urgency = _policy.Urgency(campaign.Work(index));
        DelayForHolder(campaign, index);
        campaign.Set(index, ActivityState.Queued);
        Ready.Add(campaign, index);
        RecordChange(campaign, index, ActivityState.Queued, applied, ChangeReason.None);
        AssignIfCall(campaign, index, applied);
    }

    /// <summary>Opens an attempt at a member.</summary>
    private void OpenAttempt(CampaignRecord campaign, int index, MemberKey winner)
    {
        Ready.Remove(campaign.Ready(index));
        campaign.Set(index, ActivityState.Assigned);
        campaign.Activities[index].Holder = winner;
        campaign.Activities[index].DelayMillis = 0;
        campaign.Activities[index].IsClusterJob =
            View.Find(winner.Agent)?.Capabilities.Submits(campaign.Graph.Activities[index]) == true;
        Hold(winner.Agent, MilliCoresOf(campaign, index));
        Ready.OnAssigned(campaign, index);
        SetDeadline(campaign, index, _limits().StartWaitMicros);
    }

    /// <summary>Closes an activity's open attempt, or removes it from the ready set.</summary>
    internal void Close(CampaignRecord campaign, int index, bool accepted, ApplyResult applied)
    {
        ActivityRecord record = campaign.Activities[index];
        if (record.State == ActivityState.Queued)
        {
            Ready.Remove(campaign.Ready(index));
        }
        else if (record.State.IsOpen())
        {
            ClearDeadline(campaign, index);
            _leases.Remove(IdOf(campaign, index));
            if (campaign.IsReuseCheck(index))
            {
                campaign.Reuse.OpenChecks--;
            }
            else
            {
                Ready.OnClosed(campaign, index);
                Hold(record.Holder.Agent, -MilliCoresOf(campaign, index));
                campaign.Activities[index].IsClusterJob = false;
            }

            applied.Closed.Add((IdOf(campaign, index), RunOf(campaign, index), record.Holder, accepted));
            _continued.Remove(IdOf(campaign, index));
        }
    }

    private static int MilliCoresOf(CampaignRecord campaign, int index) =>
        campaign.Activities[index].IsClusterJob ? 0 : campaign.Graph.Activities[index].HeldResources.MilliCores;

    private void Hold(AgentId agent, int milliCores) =>
        _held[agent] = (HeldMilliCores(agent) + milliCores, _micros);

    /// <summary>Moves an activity to a final state.</summary>
    private void Finish(
        CampaignRecord campaign, int index, ActivityState state, ChangeReason reason, ApplyResult applied)
    {
        campaign.Reuse.SetCheck(index, null);
        StopPause(campaign, index);
        Instruments.Dequeue(campaign, index);
        Services.OnMoved(campaign, index);
        campaign.Set(index, state);
        RecordChange(campaign, index, state, applied, reason);
        if (campaign.Reuse.Outdated.Remove(index))
        {
            applied.Unreplaced.Add(new ActivityId(campaign.Graph.Id, index));
        }
    }

    /// <summary>Marks the campaign as running at its first assignment.</summary>
    internal void StartCampaign(CampaignRecord campaign, ApplyResult applied)
    {
        if (campaign.State == ActivityState.Created)
        {
            campaign.State = ActivityState.Running;
            RecordChange(campaign, -1, ActivityState.Running, applied, ChangeReason.None);
        }
    }

    /// <summary>Ends each campaign whose last activities an entry made final.</summary>
    internal void EndChanged(ApplyResult applied)
    {
        for (int i = 0; i < applied.Changes.Count; i++)
        {
            if (applied.Changes[i].State.IsFinal()
                || (applied.Changes[i].Activity < 0 && Find(applied.Changes[i].Campaign)?.Program is not null))
            {
                EndIfFinal(Find(applied.Changes[i].Campaign)!, applied);
            }
        }
    }

    /// <summary>
    /// Ends the campaign if all its activities are final. A new transition leaves that to <see cref="EndChanged"/>; the
    /// others keep their calls, because those determine how the changes of an old log are numbered.
    /// </summary>
    internal void EndIfFinal(CampaignRecord campaign, ApplyResult applied)
    {
        if (campaign.IsFinal || campaign.IsOpen || campaign.FinalCount < campaign.Activities.Length
            || applied.Unreplaced.Count > 0 || HookTransitions.OwedSuccess(this, campaign).Length > 0)
        {
            return;
        }

        campaign.State = HookTransitions.OutcomeOf(campaign);
        campaign.EndedMicros = _micros;
        SetStopDue(campaign, long.MaxValue);
        RecordChange(
            campaign, -1, campaign.State, applied, ChangeReason.None with { Message = campaign.RootCauseMessage });
    }

    /// <summary>Numbers a change and adds it to the result.</summary>
    internal void RecordChange(
        CampaignRecord campaign,
        int index,
        ActivityState state,
        ApplyResult applied,
        ChangeReason reason,
        bool isRetried = false)
    {
        // The program must be able to tell the end of a step from that of an attempt, whatever its agent has reported.
        isRetried &= campaign.Program is not null;
        reason = reason.Facts.IsRetried == isRetried ? reason
            : reason with { Facts = reason.Facts with { IsRetried = isRetried, IsRead = false } };
        TrackOutage(campaign, index, state);
        campaign.LastChange++;
        Attempt attempt = index < 0 ? default : campaign.Activities[index].Attempt;
        AgentId? agent = index < 0 || campaign.Activities[index].Holder == default
            ? null : campaign.Activities[index].Holder.Agent;
        RunFigures? figures = reason.Figures is { IsReused: false } ran
            && campaign.RerunReason(index) is { Length: > 0 } why ? ran with { RerunReason = why } : reason.Figures;
        if (figures is { Environment.Length: > 0 } && _protocol < ProtocolVersion.Pipelines)
        {
            figures = figures with { Environment = "" };
        }

        applied.Changes.Add(new CampaignChange(
            campaign.Graph.Id,
            campaign.LastChange,
            _micros,
            index,
            state,
            attempt,
            agent,
            reason.Code,
            reason.Message,
            figures is null ? null : ForChange(campaign, index, figures))
        {
            Facts = FactsOf(reason),
        });
    }
}
