using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The campaigns in the replicated state: a pure function of the log entries. An attempt is opened by a valid
/// assignment and closed exactly once: by its holder's result, by a revocation, or by a view that removes its holder.
/// </summary>
internal sealed class CampaignLedger
{
    private const long IdleAgentWaitMicros = 5_000_000;
    private const long MaxAvoidMicros = 900_000_000;

    private readonly Func<ReplayLimits> _limits;
    private readonly SortedDictionary<CampaignId, CampaignRecord> _campaigns = [];
    private readonly Dictionary<CampaignId, CampaignRecord> _byId = [];
    private readonly LedgerMoves _transitions;
    private readonly PoisonTaskTracker _losses;
    private ulong _sequence;
    private long _micros;
    private long _workMicros;
    private int _protocol;

    internal CampaignLedger(
        Func<ReplayLimits> limits, ISchedulingPolicy policy, Func<AgentId, Capabilities?> capabilitiesOf)
    {
        _limits = limits;
        _transitions = new LedgerMoves(limits, policy, new ReuseFinder(capabilitiesOf));
        _losses = new PoisonTaskTracker(limits, this);
    }

    /// <summary>The activities that are ready to run.</summary>
    internal ReadySet Ready => _transitions.Ready;

    /// <summary>The total millicores of an agent's open attempts.</summary>
    internal long HeldMilliCores(AgentId agent) => _transitions.HeldMilliCores(agent);

    /// <summary>The report deadlines of the open attempts.</summary>
    internal DeadlineTable Deadlines => _transitions.Deadlines;

    /// <summary>All campaigns, in order of their ids.</summary>
    internal IReadOnlyCollection<CampaignRecord> Campaigns => _campaigns.Values;

    /// <summary>The campaign of this id, or null.</summary>
    internal CampaignRecord? Find(CampaignId id) => _byId.GetValueOrDefault(id);

    /// <summary>Sets the position, time and protocol version of the next entry.</summary>
    internal void BeginEntry(ulong sequence, long brokerMicros, long workMicros, int protocol)
    {
        _protocol = protocol;
        _sequence = sequence;
        _micros = brokerMicros;
        _workMicros = workMicros;
        _transitions.BeginEntry(sequence, brokerMicros, workMicros);
    }

    /// <summary>Whether an attempt was revoked from an agent that has appended nothing since.</summary>
    internal bool IsSilent(AgentId agent) => _transitions.Silent.Contains(agent);

    /// <summary>Why a suspected poison task may not be assigned to a member; null if it may.</summary>
    internal string? GetQuarantineReason(ActivityId activity, AgentId agent) =>
        _losses.GetRefusalReason(activity, agent, _transitions.View);

    /// <summary>
    /// Whether an activity should avoid a member because it failed there and another member could run it. Members that
    /// have free cores and still do not take it are not waited for, since they may have a reason that the log does not
    /// show. The wait ends after 15 minutes in any case.
    /// </summary>
    internal bool IsLeftToOthers(CampaignRecord campaign, int index, AgentId agent, long brokerMicros) =>
        campaign.HasFailedAt(index, agent)
        && brokerMicros - campaign.Activities[index].BackoffEndMicros < MaxAvoidMicros
        && EligibleMembers.Others(campaign, index, _transitions.View, _transitions.Silent)
            .Any(other => !IsIdleButNotBidding(other, campaign, index, brokerMicros));

    private bool IsIdleButNotBidding(Member other, CampaignRecord campaign, int index, long brokerMicros)
    {
        long since = Math.Max(campaign.Activities[index].BackoffEndMicros, _transitions.LastChangeMicros(other.Agent));
        long needed = HeldMilliCores(other.Agent) + campaign.Graph.Activities[index].Resources.MilliCores;
        return brokerMicros - since >= IdleAgentWaitMicros && needed <= other.Capabilities.Resources.MilliCores;
    }

    /// <summary>The agents that were lost while they held an activity, in order of their names.</summary>
    internal IReadOnlyList<AgentId> LostWith(ActivityId activity) => _losses.LostWith(activity);

    /// <summary>Records that a process which was removed from the view is still alive.</summary>
    internal void OnProcessSurvived(MemberKey process) => _losses.OnProcessSurvived(process);

    /// <summary>Records that an agent appended an entry.</summary>
    internal void OnEntryFrom(AgentId author) => _transitions.Silent.Remove(author);

    /// <summary>Applies a submission.</summary>
    internal void Submit(LogEntry.CampaignSubmitted submitted, ApplyResult applied)
    {
        CampaignGraph graph = submitted.Graph;
        if (_campaigns.TryGetValue(graph.Id, out CampaignRecord? known))
        {
            applied.IgnoreReason = known.Body == submitted.Body && known.Owner.Name == submitted.Owner.Name
                ? "the campaign was submitted before" : "another campaign was submitted under this id";
            return;
        }

        CampaignRecord campaign = new(graph, submitted.Body, _sequence, _micros)
        {
            Owner = submitted.Owner with { Proof = null },
            HasControls = _protocol >= ProtocolVersion.CampaignControls,
        };
        if (campaign.HasControls && graph.Settings.ResumeFrom is { } from
            && Find(from) is { } earlier && earlier.Owner.Name == campaign.Owner.Name)
        {
            campaign.Reuse.Resumes = earlier;
        }

        _campaigns.Add(graph.Id, campaign);
        _byId.Add(graph.Id, campaign);
        applied.Accepted = campaign;
        applied.Changes.EnsureCapacity(campaign.Activities.Length + 1);
        _transitions.RecordChange(campaign, -1, ActivityState.Created, applied, ChangeReason.None);
        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            if (campaign.Activities[i].OpenParents == 0)
            {
                _transitions.MakeReady(campaign, i, applied);
            }
        }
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
        if (applied.IgnoreReason is not null)
        {
            return;
        }

        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            if (!campaign.Activities[i].State.IsFinal())
            {
                _transitions.Close(campaign, i, false, applied);
                _transitions.Finish(
                    campaign, i, ActivityState.Canceled, new ChangeReason(ErrorCode.Canceled, canceled.Reason),
                    applied);
            }
        }

        _transitions.EndIfFinal(campaign, applied);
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

        // All named activities first, so that one that depends on another is canceled and not skipped.
        foreach (int index in chosen)
        {
            _transitions.Close(campaign!, index, false, applied);
            _transitions.Finish(
                campaign!, index, ActivityState.Canceled, new ChangeReason(ErrorCode.Canceled, canceled.Reason),
                applied);
        }

        foreach (int index in chosen)
        {
            _transitions.SkipDependents(campaign!, index, index, applied);
        }

        _transitions.EndIfFinal(campaign!, applied);
    }

    /// <summary>Applies a retry request.</summary>
    internal void Retry(LogEntry.CampaignRetried retried, ApplyResult applied)
    {
        CampaignRecord? campaign = Find(retried.Campaign);
        SortedSet<int> chosen = campaign is null ? [] : RetrySelector.Of(campaign, retried.Activities);
        if (chosen.Count == 0)
        {
            applied.IgnoreReason = "there is nothing to retry";
            return;
        }

        applied.IgnoreReason = campaign!.AcceptRequest(retried.Requester, "retry it");
        if (applied.IgnoreReason is not null)
        {
            return;
        }

        campaign.State = ActivityState.Running;
        campaign.EndedMicros = 0;
        campaign.RootCause = -1;
        campaign.RootCauseMessage = "";
        _transitions.RecordChange(campaign, -1, ActivityState.Running, applied, ChangeReason.None);
        foreach (int index in chosen)
        {
            ref ActivityRecord record = ref campaign.Activities[index];
            record.Attempt = record.Attempt.Next;
            record.Tries = 0;
            record.Releases = 0;
            record.DelayMillis = 0;
            campaign.ClearFailedAt(index);
            _losses.Forget(campaign, index);
            campaign.Set(index, ActivityState.Created);
        }

        foreach (int index in chosen)
        {
            _transitions.AwaitParents(campaign, index, applied);
            if (campaign.Activities[index].State == ActivityState.Created)
            {
                // Watchers still show its previous final state.
                _transitions.RecordChange(campaign, index, ActivityState.Created, applied, ChangeReason.None);
            }
        }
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
            _transitions.Revoke(campaign, item.Activity.Index, applied);
        }
        else
        {
            _transitions.Assign(campaign, item.Activity.Index, item.Winner);
            applied.Opened.Add((item.Activity, item.Attempt, item.Winner));
            _transitions.RecordChange(
                campaign, item.Activity.Index, ActivityState.Assigned, applied, ChangeReason.None);
            _transitions.StartCampaign(campaign, applied);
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
            : record.State == ActivityState.Queued && _transitions.View.Has(item.Winner)
                && Ready.Limits.Admits(campaign, index)
                && GetQuarantineReason(item.Activity, item.Winner.Agent) is null
                && !IsLeftToOthers(campaign, index, item.Winner.Agent, _micros);
    }

    /// <summary>Applies a progress report.</summary>
    internal void Report(MemberKey author, RunReport report, ApplyResult applied)
    {
        if (!IsOpen(report.Activity, report.Attempt, author, out CampaignRecord campaign))
        {
            return;
        }

        int index = report.Activity.Index;
        ref ActivityRecord record = ref campaign.Activities[index];
        _transitions.ClearDeadline(campaign, index);
        campaign.SetNote(index, report.Note);
        Save(campaign, index, report.Checkpoint);
        bool forward = report.State is ActivityState.StagingIn or ActivityState.Running && report.State > record.State;
        if (forward)
        {
            record.BeganMicros = _micros;
            record.BeganWorkMicros = _workMicros;
            campaign.Set(index, report.State);
            _transitions.RecordChange(campaign, index, report.State, applied, ChangeReason.None);
        }

        _transitions.SetDeadline(campaign, index, _limits().ProgressWaitMicros);
    }

    /// <summary>Applies a result.</summary>
    internal void End(MemberKey author, RunResult result, ApplyResult applied)
    {
        if (!IsOpen(result.Activity, result.Attempt, author, out CampaignRecord campaign))
        {
            applied.Refused.Add((result.Activity, result.Attempt));
            return;
        }

        int index = result.Activity.Index;
        if (campaign.IsReuseCheck(index))
        {
            _transitions.Reuse.EndCheck(campaign, index, result.Outcome, applied);
            if (campaign.Activities[index].State == ActivityState.Completed)
            {
                _losses.Forget(campaign, index);
            }

            _transitions.EndIfFinal(campaign, applied);
            return;
        }

        Save(campaign, index, result.Checkpoint);
        _transitions.Close(campaign, index, result.Outcome is ActivityOutcome.Succeeded, applied);
        switch (result.Outcome)
        {
            case ActivityOutcome.Succeeded succeeded:
                _losses.Forget(campaign, index);
                campaign.Reuse.Produce(index, result.Provenance, campaign.HasControls && succeeded.Figures.IsReused);
                _transitions.Complete(campaign, index, succeeded, applied);
                break;
            case ActivityOutcome.Failed failed:
                _transitions.Fail(campaign, index, failed, applied);
                break;
            case ActivityOutcome.Released released:
                _transitions.Release(campaign, index, released, applied);
                break;
            default:
                throw Invariant.Unreachable(result.Outcome);
        }

        _transitions.EndIfFinal(campaign, applied);
    }

    private static void Save(CampaignRecord campaign, int index, SavedCheckpoint? checkpoint)
    {
        if (checkpoint is not null && campaign.HasControls && campaign.Graph.Activities[index].Checkpoint is not null)
        {
            campaign.Checkpoints.Set(index, checkpoint);
        }
    }

    /// <summary>Applies a new view. The open attempts of removed members are requeued or quarantined.</summary>
    /// <param name="view">The view.</param>
    /// <param name="hasLeftOrderly">Whether a removed agent was evicted or left voluntarily.</param>
    /// <param name="applied">Receives the changes.</param>
    internal void OnViewChanged(MemberView view, Func<AgentId, bool> hasLeftOrderly, ApplyResult applied)
    {
        _transitions.OnViewChanged(view);
        foreach (CampaignRecord campaign in _campaigns.Values.Where(campaign => !campaign.IsFinal))
        {
            for (int i = 0; i < campaign.Activities.Length; i++)
            {
                if (campaign.Activities[i].State.IsOpen() && !view.Has(campaign.Activities[i].Holder))
                {
                    AgentId holder = campaign.Activities[i].Holder.Agent;
                    string reason = view.Find(holder) is null
                        ? $"{holder} is no longer in the swarm" : $"{holder} was restarted";
                    _transitions.Close(campaign, i, false, applied);
                    OnHolderLost(campaign, i, reason, hasLeftOrderly(holder), applied);
                }
            }

            _transitions.EndIfFinal(campaign, applied);
        }
    }

    private void OnHolderLost(CampaignRecord campaign, int index, string reason, bool isOrderly, ApplyResult applied)
    {
        MemberKey holder = campaign.Activities[index].Holder;
        if (!isOrderly && !campaign.IsReuseCheck(index) && _losses.Add(campaign, index, holder) is { } quarantine)
        {
            _transitions.FailPermanently(campaign, index, new ChangeReason(ErrorCode.Quarantined, quarantine), applied);
        }
        else
        {
            _transitions.Requeue(campaign, index, new ChangeReason(ErrorCode.AgentLost, reason), applied);
        }
    }

    /// <summary>Assigns waiting reuse checks. Called at the end of each entry.</summary>
    internal void AssignChecks(ApplyResult applied) => _transitions.Reuse.AssignChecks(_micros, applied);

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
            .Where(activity => RendezvousHash.Bucket(activity, _transitions.View) == bucket)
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
        return record.State.IsOpen() && record.Attempt == attempt && record.Holder == holder;
    }

    private static bool IsIndex(CampaignRecord campaign, int index) => (uint)index < (uint)campaign.Activities.Length;
}
