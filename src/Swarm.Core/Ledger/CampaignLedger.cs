using Swarm.Core.Consensus;
using Swarm.Core.Membership;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core.Ledger;

/// <summary>
/// The campaigns in the replicated state: a pure function of the log entries. An attempt is opened by a valid
/// assignment and closed exactly once: by its holder's result, by a revocation, or by a view that removes its holder.
/// </summary>
internal sealed class CampaignLedger
{
    private const long OthersFirstMicros = 5_000_000;
    private const long OthersMostMicros = 900_000_000;

    private readonly Func<ReplayLimits> _limits;
    private readonly SortedDictionary<CampaignId, CampaignRecord> _campaigns = [];
    private readonly Dictionary<CampaignId, CampaignRecord> _byId = [];
    private readonly LedgerMoves _moves;
    private readonly PoisonTaskTracker _losses;
    private ulong _sequence;
    private long _micros;
    private long _workMicros;
    private int _protocol;

    internal CampaignLedger(
        Func<ReplayLimits> limits, ISchedulingPolicy policy, Func<AgentId, Capabilities?> capabilitiesOf)
    {
        _limits = limits;
        _moves = new LedgerMoves(limits, policy, new ReuseFinder(capabilitiesOf));
        _losses = new PoisonTaskTracker(limits, this);
    }

    /// <summary>The activities that are ready to run.</summary>
    internal ReadySet Ready => _moves.Ready;

    /// <summary>The total millicores of an agent's open attempts.</summary>
    internal long HeldMilliCores(AgentId agent) => _moves.HeldMilliCores(agent);

    /// <summary>The report deadlines of the open attempts.</summary>
    internal DeadlineTable Deadlines => _moves.Deadlines;

    /// <summary>All campaigns, in order of their ids.</summary>
    internal IReadOnlyCollection<CampaignRecord> Campaigns => _campaigns.Values;

    /// <summary>The campaign of this id, or null.</summary>
    internal CampaignRecord? Find(CampaignId id) => _byId.GetValueOrDefault(id);

    /// <summary>Sets the position, time and protocol version of the next entry.</summary>
    internal void At(ulong sequence, long brokerMicros, long workMicros, int protocol)
    {
        _protocol = protocol;
        _sequence = sequence;
        _micros = brokerMicros;
        _workMicros = workMicros;
        _moves.At(sequence, brokerMicros, workMicros);
    }

    /// <summary>Whether an attempt was revoked from an agent that has appended nothing since.</summary>
    internal bool IsSilent(AgentId agent) => _moves.Silent.Contains(agent);

    /// <summary>Why a suspected poison task may not be assigned to a member; null if it may.</summary>
    internal string? WhyNotGiven(ActivityId activity, AgentId agent) => _losses.WhyNot(activity, agent, _moves.View);

    /// <summary>
    /// Whether an activity should avoid a member because it failed there and another member could run it. Members that
    /// have free cores and still do not take it are not waited for, since they may have a reason that the log does not
    /// show. The wait ends after 15 minutes in any case.
    /// </summary>
    internal bool IsLeftToOthers(CampaignRecord campaign, int index, AgentId agent, long brokerMicros) =>
        campaign.IsShunned(index, agent)
        && brokerMicros - campaign.Activities[index].RestedMicros < OthersMostMicros
        && Takers.Others(campaign, index, _moves.View, _moves.Silent)
            .Any(other => !Leaves(other, campaign, index, brokerMicros));

    private bool Leaves(Member other, CampaignRecord campaign, int index, long brokerMicros)
    {
        long since = Math.Max(campaign.Activities[index].RestedMicros, _moves.MovedMicros(other.Agent));
        long needed = HeldMilliCores(other.Agent) + campaign.Graph.Activities[index].Resources.MilliCores;
        return brokerMicros - since >= OthersFirstMicros && needed <= other.Capabilities.Resources.MilliCores;
    }

    /// <summary>The agents that were lost while they held an activity, in order of their names.</summary>
    internal IReadOnlyList<AgentId> LostWith(ActivityId activity) => _losses.LostWith(activity);

    /// <summary>Records that a process which was removed from the view is still alive.</summary>
    internal void Absolve(MemberKey process) => _losses.Absolve(process);

    /// <summary>Records that an agent appended an entry.</summary>
    internal void Hear(AgentId author) => _moves.Silent.Remove(author);

    /// <summary>Applies a submission.</summary>
    internal void Submit(PoolEvent.CampaignSubmitted submitted, FoldNews news)
    {
        CampaignGraph graph = submitted.Graph;
        if (_campaigns.TryGetValue(graph.Id, out CampaignRecord? known))
        {
            news.Ignored = known.Body == submitted.Body && known.Owner.Name == submitted.Owner.Name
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
        news.Accepted = campaign;
        news.Changes.EnsureCapacity(campaign.Activities.Length + 1);
        _moves.Tell(campaign, -1, ActivityState.Created, news, Reason.None);
        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            if (campaign.Activities[i].OpenParents == 0)
            {
                _moves.Open(campaign, i, news);
            }
        }
    }

    /// <summary>Applies the cancellation of a campaign.</summary>
    internal void Cancel(PoolEvent.CampaignCanceled canceled, FoldNews news)
    {
        if (Find(canceled.Campaign) is not { IsFinal: false } campaign)
        {
            news.Ignored = "there is nothing to cancel";
            return;
        }

        news.Ignored = campaign.Take(canceled.Asker, "cancel it");
        if (news.Ignored is not null)
        {
            return;
        }

        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            if (!campaign.Activities[i].State.IsFinal())
            {
                _moves.Close(campaign, i, false, news);
                _moves.Finish(
                    campaign, i, ActivityState.Canceled, new Reason(ErrorCode.Canceled, canceled.Reason), news);
            }
        }

        _moves.EndIfFinal(campaign, news);
    }

    /// <summary>Applies the cancellation of some activities.</summary>
    internal void Cancel(PoolEvent.ActivitiesCanceled canceled, FoldNews news)
    {
        CampaignRecord? campaign = Find(canceled.Campaign);
        SortedSet<int> chosen = campaign is null ? []
            : [.. canceled.Activities.Where(i => IsIndex(campaign, i) && !campaign.Activities[i].State.IsFinal())];
        news.Ignored = chosen.Count == 0
            ? "there is nothing to cancel" : campaign!.Take(canceled.Asker, "cancel its activities");
        if (news.Ignored is not null)
        {
            return;
        }

        // All named activities first, so that one that depends on another is canceled and not skipped.
        foreach (int index in chosen)
        {
            _moves.Close(campaign!, index, false, news);
            _moves.Finish(
                campaign!, index, ActivityState.Canceled, new Reason(ErrorCode.Canceled, canceled.Reason), news);
        }

        foreach (int index in chosen)
        {
            _moves.SkipBelow(campaign!, index, index, news);
        }

        _moves.EndIfFinal(campaign!, news);
    }

    /// <summary>Applies a retry request.</summary>
    internal void Retry(PoolEvent.CampaignRetried retried, FoldNews news)
    {
        CampaignRecord? campaign = Find(retried.Campaign);
        SortedSet<int> chosen = campaign is null ? [] : RetryChoice.Of(campaign, retried.Activities);
        if (chosen.Count == 0)
        {
            news.Ignored = "there is nothing to retry";
            return;
        }

        news.Ignored = campaign!.Take(retried.Asker, "retry it");
        if (news.Ignored is not null)
        {
            return;
        }

        campaign.State = ActivityState.Running;
        campaign.EndedMicros = 0;
        campaign.RootCause = -1;
        campaign.RootCauseMessage = "";
        _moves.Tell(campaign, -1, ActivityState.Running, news, Reason.None);
        foreach (int index in chosen)
        {
            ref ActivityRecord record = ref campaign.Activities[index];
            record.Attempt = record.Attempt.Next;
            record.Tries = 0;
            record.Releases = 0;
            record.DelayMillis = 0;
            campaign.Forgive(index);
            _losses.Forget(campaign, index);
            campaign.Set(index, ActivityState.Created);
        }

        foreach (int index in chosen)
        {
            _moves.Wait(campaign, index, news);
            if (campaign.Activities[index].State == ActivityState.Created)
            {
                // Watchers still show its previous final state.
                _moves.Tell(campaign, index, ActivityState.Created, news, Reason.None);
            }
        }
    }

    /// <summary>Applies one assignment or revocation of a decision.</summary>
    internal void Assign(BatchItem item, FoldNews news)
    {
        if (!IsOfUse(item))
        {
            return;
        }

        CampaignRecord campaign = Find(item.Activity.Campaign)!;
        if (item.IsRevocation)
        {
            _moves.Revoke(campaign, item.Activity.Index, news);
        }
        else
        {
            _moves.Assign(campaign, item.Activity.Index, item.Winner);
            news.Opened.Add((item.Activity, item.Attempt, item.Winner));
            _moves.Tell(campaign, item.Activity.Index, ActivityState.Assigned, news, Reason.None);
            _moves.Begin(campaign, news);
        }
    }

    /// <summary>Whether an assignment or revocation changes the current state. Otherwise it is ignored.</summary>
    internal bool IsOfUse(BatchItem item)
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
            : record.State == ActivityState.Queued && _moves.View.Has(item.Winner)
                && Ready.Limits.Admits(campaign, index)
                && WhyNotGiven(item.Activity, item.Winner.Agent) is null
                && !IsLeftToOthers(campaign, index, item.Winner.Agent, _micros);
    }

    /// <summary>Applies a progress report.</summary>
    internal void Report(MemberKey author, RunReport report, FoldNews news)
    {
        if (!IsOpen(report.Activity, report.Attempt, author, out CampaignRecord campaign))
        {
            return;
        }

        int index = report.Activity.Index;
        ref ActivityRecord record = ref campaign.Activities[index];
        _moves.Unexpect(campaign, index);
        campaign.Note(index, report.Note);
        Save(campaign, index, report.Checkpoint);
        bool forward = report.State is ActivityState.StagingIn or ActivityState.Running && report.State > record.State;
        if (forward)
        {
            record.BeganMicros = _micros;
            record.BeganWorkMicros = _workMicros;
            campaign.Set(index, report.State);
            _moves.Tell(campaign, index, report.State, news, Reason.None);
        }

        _moves.Expect(campaign, index, _limits().ProgressWaitMicros);
    }

    /// <summary>Applies a result.</summary>
    internal void End(MemberKey author, RunResult result, FoldNews news)
    {
        if (!IsOpen(result.Activity, result.Attempt, author, out CampaignRecord campaign))
        {
            news.Refused.Add((result.Activity, result.Attempt));
            return;
        }

        int index = result.Activity.Index;
        if (campaign.IsReuseCheck(index))
        {
            _moves.Reuse.EndCheck(campaign, index, result.Outcome, news);
            if (campaign.Activities[index].State == ActivityState.Completed)
            {
                _losses.Forget(campaign, index);
            }

            _moves.EndIfFinal(campaign, news);
            return;
        }

        Save(campaign, index, result.Checkpoint);
        _moves.Close(campaign, index, result.Outcome is ActivityOutcome.Succeeded, news);
        switch (result.Outcome)
        {
            case ActivityOutcome.Succeeded succeeded:
                _losses.Forget(campaign, index);
                campaign.Reuse.Produce(index, result.Provenance, campaign.HasControls && succeeded.Figures.IsReused);
                _moves.Complete(campaign, index, succeeded, news);
                break;
            case ActivityOutcome.Failed failed:
                _moves.Fail(campaign, index, failed, news);
                break;
            case ActivityOutcome.Released released:
                _moves.Release(campaign, index, released, news);
                break;
            default:
                throw Invariant.Unreachable(result.Outcome);
        }

        _moves.EndIfFinal(campaign, news);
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
    /// <param name="hasGone">Whether a removed agent was evicted or left voluntarily.</param>
    /// <param name="news">Receives the changes.</param>
    internal void Use(MemberView view, Func<AgentId, bool> hasGone, FoldNews news)
    {
        _moves.Use(view);
        foreach (CampaignRecord campaign in _campaigns.Values.Where(campaign => !campaign.IsFinal))
        {
            for (int i = 0; i < campaign.Activities.Length; i++)
            {
                if (campaign.Activities[i].State.IsOpen() && !view.Has(campaign.Activities[i].Holder))
                {
                    AgentId holder = campaign.Activities[i].Holder.Agent;
                    string why = view.Find(holder) is null
                        ? $"{holder} is no longer in the swarm" : $"{holder} was restarted";
                    _moves.Close(campaign, i, false, news);
                    Lose(campaign, i, why, hasGone(holder), news);
                }
            }

            _moves.EndIfFinal(campaign, news);
        }
    }

    private void Lose(CampaignRecord campaign, int index, string why, bool isOrderly, FoldNews news)
    {
        MemberKey holder = campaign.Activities[index].Holder;
        if (!isOrderly && !campaign.IsReuseCheck(index) && _losses.Add(campaign, index, holder) is { } guilt)
        {
            _moves.FailForGood(campaign, index, new Reason(ErrorCode.Quarantined, guilt), news);
        }
        else
        {
            _moves.GiveBack(campaign, index, new Reason(ErrorCode.AgentLost, why), news);
        }
    }

    /// <summary>Assigns waiting reuse checks. Called at the end of each entry.</summary>
    internal void AssignChecks(FoldNews news) => _moves.Reuse.AssignChecks(_micros, news);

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
            .Where(activity => Spread.Bucket(activity, _moves.View) == bucket)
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
