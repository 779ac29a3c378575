using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The runs that outlive their attempts, from protocol 24 (docs/design/attempts.md). The end of a lease lets others
// take the work. Until one has, the agent is not told to end its run, and gets the next attempt if it returns.
// An agent keeps the leases of its workers itself, and reports their ends and the returns.
internal sealed partial class CampaignLedger
{
    private readonly SortedDictionary<ActivityId, LapsedRun> _lapsed = [];

    // For the open attempts that go on with an earlier one's run: that one. The agent knows the run by its number.
    private readonly SortedDictionary<ActivityId, Attempt> _continued = [];

    /// <summary>The number that the log has for a run.</summary>
    internal Attempt AttemptOf(ActivityId activity, Attempt run) =>
        _continued.TryGetValue(activity, out Attempt first) && first == run
            ? Find(activity.Campaign)!.Activities[activity.Index].Attempt : run;

    /// <summary>Whether the result of a run can still count.</summary>
    internal bool MayGoOn(ActivityId activity, Attempt run) => _lapsed.TryGetValue(activity, out LapsedRun lapsed)
        ? lapsed.Run == run
        : Find(activity.Campaign) is { } campaign && IsIndex(campaign, activity.Index)
            && campaign.Activities[activity.Index].State.IsOpen() && RunOf(campaign, activity.Index) == run;

    /// <summary>The run of an activity that is ready again although that run may be going on; null if none.</summary>
    internal Attempt? LapsedRunOf(ActivityId activity) =>
        _lapsed.TryGetValue(activity, out LapsedRun lapsed) ? lapsed.Run : null;

    /// <summary>Gives the agents that have returned their activities again.</summary>
    internal void ContinueLapsed(ApplyResult applied)
    {
        AbandonTaken(applied);
        foreach ((ActivityId activity, LapsedRun lapsed) in _lapsed.Count == 0 ? [] : _lapsed.ToArray())
        {
            CampaignRecord campaign = Find(activity.Campaign)!;
            AgentId agent = lapsed.Holder.Agent;
            if (_isEvicted(agent))
            {
                Abandon(activity, applied);
            }
            else if (View.Find(agent) is { } back && !IsSilent(agent)
                && !(lapsed.AwaitsWorker && back.Key == lapsed.Holder))
            {
                if (Ready.Limits.Admits(campaign, activity.Index))
                {
                    Continue(campaign, activity.Index, back.Key, applied);
                }
                else
                {
                    Abandon(activity, applied);
                }
            }
        }
    }

    /// <summary>Gives up the runs whose activity the entry has assigned, canceled, or changed in another way.</summary>
    internal void AbandonTaken(ApplyResult applied)
    {
        foreach (CampaignChange change in _lapsed.Count == 0 ? [] : applied.Changes)
        {
            ActivityId activity = new(change.Campaign, change.Activity);
            if (change.Activity >= 0 && _lapsed.TryGetValue(activity, out LapsedRun one) && change.Number > one.Change)
            {
                Abandon(activity, applied);
            }
        }
    }

    private Attempt RunOf(CampaignRecord campaign, int index) =>
        _continued.GetValueOrDefault(IdOf(campaign, index), campaign.Activities[index].Attempt);

    private bool EndsWorkerLease(MemberKey author, RunReport report) => _protocol >= ProtocolVersion.KeptRuns
        && report.Facts.Cause == StatusCause.LeaseEnded && !author.Agent.IsSite;

    private void TakeFromWorker(CampaignRecord campaign, int index, RunReport report, ApplyResult applied)
    {
        ActivityOutcome.Released lost = new(ErrorCode.JobLost, report.Note)
        {
            Facts = new StatusFacts { Cause = StatusCause.WorkerLost, Worker = report.Facts.Worker },
        };
        Save(campaign, index, report.Checkpoint);
        TakeAway(campaign, index, applied, () => Release(campaign, index, lost, applied), awaitsWorker: true);
        EndIfFinal(campaign, applied);
    }

    // The holder of a run whose worker was away has heard from it, or has given it up.
    private void OnWorkerHeard(MemberKey author, ActivityId activity, Attempt attempt, bool isLost, ApplyResult applied)
    {
        if (!_lapsed.TryGetValue(activity, out LapsedRun lapsed) || !lapsed.AwaitsWorker || lapsed.Holder != author
            || attempt != lapsed.Run)
        {
            return;
        }

        _lapsed[activity] = lapsed with { AwaitsWorker = false };
        if (isLost)
        {
            Abandon(activity, applied);
        }
    }

    // Closes an attempt whose holder has not ended it. One that was never reported does not lapse, so an agent gains
    // nothing by coming and going. A campaign's program and a single start are granted to one attempt only.
    private void TakeAway(
        CampaignRecord campaign, int index, ApplyResult applied, Action requeue, bool awaitsWorker = false)
    {
        (ActivityId activity, ActivityRecord record) = (IdOf(campaign, index), campaign.Activities[index]);
        (Attempt run, AttemptLease lease) = (RunOf(campaign, index), _leases.GetValueOrDefault(activity));
        lease = awaitsWorker && !lease.IsAbsent ? lease with { AbsentSinceMicros = _workMicros } : lease;
        lease = lease.IsAbsent ? lease with { EarlierMicros = LostMicros(campaign, index, lease) } : lease;
        Close(campaign, index, false, applied);
        requeue();
        if (_protocol >= ProtocolVersion.KeptRuns && lease.IsAbsent
            && (awaitsWorker || record.State != ActivityState.Assigned)
            && campaign.Activities[index].State == ActivityState.Queued
            && campaign.Spec(index) is { Steers: null, StartsOnce: false })
        {
            _lapsed.Add(activity, new(run, record.Holder, campaign.LastChange, lease) { AwaitsWorker = awaitsWorker });
            applied.Lapsed.Add(activity);
        }
    }

    private void Abandon(ActivityId activity, ApplyResult applied)
    {
        _lapsed.Remove(activity, out LapsedRun lapsed);
        applied.Abandoned.Add((activity, lapsed.Run, lapsed.Holder));
    }

    // The absence lasts until the agent reports the attempt, and its lease stays used up until then.
    private void Continue(CampaignRecord campaign, int index, MemberKey member, ApplyResult applied)
    {
        ActivityId activity = IdOf(campaign, index);
        _lapsed.Remove(activity, out LapsedRun lapsed);
        ref ActivityRecord record = ref campaign.Activities[index];
        record.Releases = (ushort)Math.Max(0, record.Releases - 1);
        OpenAttempt(campaign, index, member);
        _losses.Withdraw(campaign, index, lapsed.Holder);
        _continued.Add(activity, lapsed.Run);
        long age = lapsed.Lease.EarlierMicros + _workMicros - lapsed.Lease.AbsentSinceMicros;
        _leases[activity] = new AttemptLease(age, _workMicros, _workMicros, IsRestart: false);
        applied.Opened.Add((activity, record.Attempt, member));
        applied.Returned.Add((activity, lapsed.Run, member));
        string message = $"it goes on with the program of attempt {lapsed.Run.Number}";
        RecordChange(
            campaign, index, ActivityState.Assigned, applied,
            ChangeReason.Of(ErrorCode.None, StatusCause.ProgramKept, message));
    }

    private void SaveKeptRuns(SnapshotWriter to) => to
        .AddSorted(_lapsed, (activity, lapsed) => lapsed.Save(to.Add(activity)))
        .AddSorted(_continued, (activity, run) => to.Add(activity).Add(run.Number));

    private void LoadKeptRuns(SnapshotReader from)
    {
        from.Each(() => _lapsed.Add(from.Activity(), LapsedRun.Load(from)));
        from.Each(() => _continued.Add(from.Activity(), new Attempt(from.Int32())));
    }
}
