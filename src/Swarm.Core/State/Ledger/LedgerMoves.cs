using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// The state transitions of an activity: open, assign, close, complete, fail, requeue and wait. Each change is
/// numbered, so watchers at all agents see the same sequence.
/// </summary>
internal sealed class LedgerMoves(Func<ReplayLimits> limits, ISchedulingPolicy policy, ReuseFinder finder)
{
    private readonly SortedDictionary<ActivityId, SortedSet<AgentId>> _missing = [];
    private readonly Dictionary<AgentId, (long MilliCores, long MovedMicros)> _held = [];
    private ReuseTransitions? _reuse;
    private ulong _sequence;
    private long _micros;
    private long _workMicros;

    /// <summary>The activities that are ready to run.</summary>
    internal ReadySet Ready { get; } = new() { SharesFairly = policy.SharesFairly };

    /// <summary>The report deadlines of the open attempts.</summary>
    internal DeadlineTable Deadlines { get; } = new();

    /// <summary>
    /// The agents that had an attempt revoked and have appended nothing since. They are assigned no work.
    /// </summary>
    internal SortedSet<AgentId> Silent { get; } = [];

    /// <summary>The transitions for reuse checks.</summary>
    internal ReuseTransitions Reuse => _reuse ??= new ReuseTransitions(this, finder, limits);

    /// <summary>The current view.</summary>
    internal MemberView View { get; private set; } = MemberView.None;

    /// <summary>Sets the position and time of the next entry.</summary>
    internal void BeginEntry(ulong sequence, long brokerMicros, long workMicros)
    {
        _sequence = sequence;
        _micros = brokerMicros;
        _workMicros = workMicros;
    }

    internal void OnViewChanged(MemberView view)
    {
        View = view;
        Ready.OnViewChanged(view);
    }

    /// <summary>Sets the deadline for the holder's next report, capped by the run's time limit.</summary>
    internal void SetDeadline(CampaignRecord campaign, int index, long waitMicros)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        record.DeadlineMicros = _workMicros + waitMicros;
        if (record.State == ActivityState.Running && campaign.AttemptSpec(index) is { TimeLimit: { } limit } spec)
        {
            long end = record.BeganWorkMicros + (long)limit.TotalMicroseconds + limits().LimitGraceMicros
                + (campaign.HasControls ? (long)(spec.Checkpoint?.Grace?.TotalMicroseconds ?? 0) : 0);
            record.DeadlineMicros = Math.Min(record.DeadlineMicros, end);
        }

        Deadlines.Add(campaign, index);
    }

    /// <summary>Clears the deadline and records whether it was missed.</summary>
    internal void ClearDeadline(CampaignRecord campaign, int index)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        Deadlines.Remove(campaign, index);
        record.WasLate |= record.DeadlineMicros < _workMicros;
    }

    /// <summary>The total millicores of an agent's open attempts.</summary>
    internal long HeldMilliCores(AgentId agent) => _held.GetValueOrDefault(agent).MilliCores;

    /// <summary>When an attempt was last opened or closed at an agent, in broker time; 0 if never.</summary>
    internal long LastChangeMicros(AgentId agent) => _held.GetValueOrDefault(agent).MovedMicros;

    /// <summary>Completes an activity and makes ready the children that waited only for it.</summary>
    internal void Complete(CampaignRecord campaign, int index, ActivityOutcome.Succeeded succeeded, ApplyResult applied)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        record.Outputs = succeeded.Outputs;
        record.BeganMicros = _micros - succeeded.Figures.RunMicros - succeeded.Figures.KeepMicros;
        campaign.Set(index, ActivityState.Completed);
        campaign.Checkpoints.Set(index, null);
        _missing.Remove(new ActivityId(campaign.Graph.Id, index));
        if (!campaign.IsReused(index))
        {
            long speed = View.Find(record.Holder.Agent)?.Capabilities.SpeedPermille ?? 1000;
            applied.Ended.Add(new EndedRun(
                campaign.Graph,
                index,
                record.Holder.Agent,
                long.CreateSaturating((Int128)succeeded.Figures.RunMicros * speed) / 1000,
                succeeded.Outputs.TotalBytes));
        }

        if (campaign.Reuse.OriginOf(index) is null)
        {
            finder.Add(campaign, index);
        }

        RecordChange(
            campaign, index, ActivityState.Completed, applied, ChangeReason.None with { Figures = succeeded.Figures });
        foreach (int child in campaign.Graph.Children(index))
        {
            if (campaign.Activities[child].State == ActivityState.Created
                && --campaign.Activities[child].OpenParents == 0)
            {
                MakeReady(campaign, child, applied);
            }
        }
    }

    /// <summary>Handles a failed attempt, retrying it as far as its policy allows.</summary>
    internal void Fail(CampaignRecord campaign, int index, ActivityOutcome.Failed failed, ApplyResult applied)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        campaign.MarkFailedAt(index, record.Holder.Agent);
        applied.Ended.Add(new EndedRun(campaign.Graph, index, record.Holder.Agent, -1));
        if (failed.Code.IsInfrastructure()
            || EligibleMembers.ShouldTryAnother(campaign, index, failed.Code, View, Silent))
        {
            Requeue(campaign, index, new ChangeReason(failed.Code, failed.Message), applied);
        }
        else if (failed.Code.IsRetryable() && record.Tries < campaign.Graph.Activities[index].Retries)
        {
            record.Tries++;
            string next = campaign.HasControls
                ? RetryEscalation.Apply(campaign, index, failed.Code, View, _micros) : "";
            ChangeReason reason = new(failed.Code, FailureMessage.AfterCause(failed.Message, next), failed.Figures);
            RecordChange(campaign, index, ActivityState.Failed, applied, reason);
            record.Attempt = record.Attempt.Next;
            campaign.Set(index, ActivityState.Created);
            AwaitParents(campaign, index, applied);
        }
        else
        {
            FailPermanently(campaign, index, new ChangeReason(failed.Code, failed.Message, failed.Figures), applied);
        }
    }

    /// <summary>Handles an attempt that its holder released.</summary>
    internal void Release(CampaignRecord campaign, int index, ActivityOutcome.Released released, ApplyResult applied)
    {
        ActivityId producer = new(campaign.Graph.Id, released.MissingProducer);
        bool missing = released.Code == ErrorCode.InputMissing && producer.Index >= 0
            && campaign.Graph.Parents(index).Contains(producer.Index);
        AgentId holder = campaign.Activities[index].Holder.Agent;
        bool gone = missing && IsMissingForAll(campaign, producer, index, holder);

        if (!missing && released.Code != ErrorCode.Draining)
        {
            applied.Ended.Add(new EndedRun(campaign.Graph, index, holder, -1));
        }

        // This applies to a missing input too: other agents must try next, so that several can confirm that it is
        // missing.
        campaign.MarkFailedAt(index, holder);
        if (!TryNextAttempt(campaign, index, new ChangeReason(released.Code, released.Message), applied))
        {
            return;
        }

        if (gone)
        {
            if (campaign.IsReused(producer.Index) || campaign.Graph.Activities[producer.Index].IsRepeatable)
            {
                campaign.Reuse.MustRun(producer.Index, "no agent holds its outputs any more");
            }

            Reopen(campaign, producer.Index, applied);
            Requeue(campaign, producer.Index, new ChangeReason(ErrorCode.InputMissing, released.Message), applied);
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

        if (!_missing.TryGetValue(producer, out SortedSet<AgentId>? witnesses))
        {
            _missing[producer] = witnesses = [];
        }

        witnesses.Add(witness);
        return witnesses.Count >= EligibleMembers.RequiredWitnesses(campaign, index, View, limits().MaxReleases);
    }

    /// <summary>Withdraws the result of a completed activity; its readers wait for it again.</summary>
    internal void Reopen(CampaignRecord campaign, int producer, ApplyResult applied)
    {
        _missing.Remove(new ActivityId(campaign.Graph.Id, producer));
        foreach (int child in campaign.Graph.Children(producer))
        {
            ref ActivityRecord record = ref campaign.Activities[child];
            if (record.State == ActivityState.Queued)
            {
                Ready.Remove(campaign.Ready(child));
                campaign.Set(child, ActivityState.Created);
                RecordChange(campaign, child, ActivityState.Created, applied, ChangeReason.None);
            }

            record.OpenParents += record.State == ActivityState.Created ? 1 : 0;
            if (record.State != ActivityState.Created)
            {
                campaign.Reuse.ReplaceInput(child, producer, campaign.Activities[producer].Outputs!);
            }
        }

        campaign.Activities[producer].Outputs = null;
        campaign.Reuse.Forget(producer);
    }

    /// <summary>Revokes an attempt from a holder that reports no progress.</summary>
    internal void Revoke(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (campaign.Activities[index].State.IsOpen())
        {
            AgentId holder = campaign.Activities[index].Holder.Agent;
            campaign.MarkFailedAt(index, holder);
            Silent.Add(holder);
            applied.Ended.Add(new EndedRun(campaign.Graph, index, holder, -1));
            Close(campaign, index, false, applied);
            Requeue(campaign, index, new ChangeReason(ErrorCode.NoProgress, "its agent reported no progress"), applied);
            EndIfFinal(campaign, applied);
        }
    }

    /// <summary>Requeues an activity. After too many requeues it fails with the last reason.</summary>
    internal void Requeue(CampaignRecord campaign, int index, ChangeReason reason, ApplyResult applied)
    {
        if (TryNextAttempt(campaign, index, reason, applied))
        {
            AwaitParents(campaign, index, applied);
        }
    }

    private bool TryNextAttempt(CampaignRecord campaign, int index, ChangeReason reason, ApplyResult applied)
    {
        if (campaign.IsReuseCheck(index))
        {
            NextAttempt(campaign, index, reason, applied);
            return true;
        }

        // An interrupted attempt that advanced its checkpoint was not in vain: a long run may outlast many pilots.
        bool hasAdvanced = campaign.Checkpoints.TakeProgress(index)
            && reason.Code is ErrorCode.Draining or ErrorCode.JobLost or ErrorCode.AgentLost;
        ref ActivityRecord record = ref campaign.Activities[index];
        record.Releases = (ushort)(hasAdvanced ? 1 : record.Releases + 1);
        if (record.Releases > limits().MaxReleases)
        {
            string message = $"requeued {record.Releases} times; last: {reason.Message}";
            FailPermanently(campaign, index, new ChangeReason(ErrorCode.TooManyReleases, message), applied);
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
        record.Attempt = record.Attempt.Next;
        campaign.Set(index, ActivityState.Created);
    }

    /// <summary>Fails an activity permanently and skips its dependents.</summary>
    internal void FailPermanently(CampaignRecord campaign, int index, ChangeReason reason, ApplyResult applied)
    {
        if (campaign.RootCause < 0)
        {
            campaign.RootCause = index;
            campaign.RootCauseMessage = reason.Message;
        }

        Finish(campaign, index, ActivityState.Failed, reason, applied);
        SkipDependents(campaign, index, index, applied);
    }

    /// <summary>Skips the activities that depend on one that will not complete.</summary>
    internal void SkipDependents(CampaignRecord campaign, int index, int cause, ApplyResult applied)
    {
        string because = $"'{campaign.Graph.Activities[cause].Name}' {Describe(campaign.Activities[cause].State)}";
        Stack<int> below = new([index]);
        while (below.TryPop(out int node))
        {
            foreach (int child in campaign.Graph.Children(node))
            {
                if (!campaign.Activities[child].State.IsFinal())
                {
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
    /// been reopened. If one of them did not succeed, the activity is skipped.
    /// </summary>
    internal void AwaitParents(CampaignRecord campaign, int index, ApplyResult applied)
    {
        int open = 0;
        foreach (int parent in campaign.Graph.Parents(index))
        {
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
        if (Reuse.Intercept(campaign, index, applied))
        {
            return;
        }

        ref ActivityRecord record = ref campaign.Activities[index];
        record.ReadyMicros = _micros;
        record.ReadySequence = _sequence;
        record.WasReady = true;
        record.Holder = default;
        record.Urgency = policy.Urgency(campaign.Work(index));
        campaign.Set(index, ActivityState.Queued);
        Ready.Add(campaign, index);
        RecordChange(campaign, index, ActivityState.Queued, applied, ChangeReason.None);
    }

    /// <summary>Opens an attempt at a member.</summary>
    internal void Assign(CampaignRecord campaign, int index, MemberKey winner)
    {
        Ready.Remove(campaign.Ready(index));
        campaign.Set(index, ActivityState.Assigned);
        campaign.Activities[index].Holder = winner;
        campaign.Activities[index].DelayMillis = 0;
        Hold(winner.Agent, campaign.Graph.Activities[index].Resources.MilliCores);
        Ready.OnAssigned(campaign, index);
        SetDeadline(campaign, index, limits().StartWaitMicros);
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
            if (campaign.IsReuseCheck(index))
            {
                campaign.Reuse.OpenChecks--;
            }
            else
            {
                Ready.OnClosed(campaign, index);
                Hold(record.Holder.Agent, -campaign.Graph.Activities[index].Resources.MilliCores);
            }

            applied.Closed.Add((new ActivityId(campaign.Graph.Id, index), record.Attempt, record.Holder, accepted));
        }
    }

    private void Hold(AgentId agent, int milliCores) =>
        _held[agent] = (HeldMilliCores(agent) + milliCores, _micros);

    /// <summary>Moves an activity to a final state.</summary>
    internal void Finish(
        CampaignRecord campaign, int index, ActivityState state, ChangeReason reason, ApplyResult applied)
    {
        campaign.Reuse.SetCheck(index, null);
        campaign.Set(index, state);
        RecordChange(campaign, index, state, applied, reason);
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

    /// <summary>Ends the campaign if all its activities are final.</summary>
    internal void EndIfFinal(CampaignRecord campaign, ApplyResult applied)
    {
        if (campaign.IsFinal || campaign.FinalCount < campaign.Activities.Length)
        {
            return;
        }

        campaign.State = campaign.Count(ActivityState.Failed) > 0 ? ActivityState.Failed
            : campaign.Count(ActivityState.Canceled) > 0 ? ActivityState.Canceled
            : ActivityState.Completed;
        campaign.EndedMicros = _micros;
        RecordChange(
            campaign, -1, campaign.State, applied, ChangeReason.None with { Message = campaign.RootCauseMessage });
    }

    /// <summary>Numbers a change and adds it to the result.</summary>
    internal void RecordChange(
        CampaignRecord campaign, int index, ActivityState state, ApplyResult applied, ChangeReason reason)
    {
        campaign.LastChange++;
        Attempt attempt = index < 0 ? default : campaign.Activities[index].Attempt;
        AgentId? agent = index < 0 || campaign.Activities[index].Holder == default
            ? null : campaign.Activities[index].Holder.Agent;
        RunFigures? figures = reason.Figures is { IsReused: false } ran
            && campaign.RerunReason(index) is { Length: > 0 } why ? ran with { RerunReason = why } : reason.Figures;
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
            figures));
    }
}
