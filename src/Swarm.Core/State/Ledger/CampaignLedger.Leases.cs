using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The attempts of unreachable agents, from protocol 20 (docs/design/attempts.md). The end of a lease is the attempt's
// report deadline, so a committee revokes it like any other. Only a report of a member ends an absence.
internal sealed partial class CampaignLedger
{
    private const long MinStagingMicros = 1_000_000;

    // Only the attempts that staged for a while, or whose holder has been absent.
    private readonly SortedDictionary<ActivityId, AttemptLease> _leases = [];

    // The agents whose last leave was a restart, and the process that announced it.
    private readonly SortedDictionary<AgentId, MemberKey> _restarts = [];

    /// <summary>The attempts whose holders are awaited, and the ends of their leases in broker time.</summary>
    internal IEnumerable<(ActivityId Activity, AgentId Holder, long UntilMicros)> Awaited =>
        from one in _leases
        where one.Value.IsAbsent
        let record = Find(one.Key.Campaign)!.Activities[one.Key.Index]
        where IsUnreachable(record.Holder)
        select (one.Key, record.Holder.Agent, _micros + (record.DeadlineMicros - _workMicros));

    /// <summary>Whether a member holds the attempt of a run, and has reported it in time.</summary>
    internal bool IsSecure(ActivityId activity, Attempt run, MemberKey holder) =>
        IsOpen(activity, AttemptOf(activity, run), holder, out CampaignRecord campaign)
        && !_leases.GetValueOrDefault(activity).IsAbsent
        && campaign.Activities[activity.Index].DeadlineMicros >= _workMicros;

    /// <summary>Records whether a leaving process is followed by another.</summary>
    internal void OnLeaving(MemberKey process, bool isRestart)
    {
        _restarts.Remove(process.Agent);
        if (isRestart && _protocol >= ProtocolVersion.Leases)
        {
            _restarts.Add(process.Agent, process);
        }
    }

    /// <summary>Whether a process has announced that another follows it.</summary>
    internal bool IsRestarting(MemberKey process) => _restarts.ContainsValue(process);

    /// <summary>Adapts the leases after an eviction, or a change of the places where work can run.</summary>
    internal void ReviewLeases()
    {
        foreach ((ActivityId activity, _, _) in _leases.Count == 0 ? [] : Awaited.ToArray())
        {
            Await(Find(activity.Campaign)!, activity.Index, _workMicros);
        }
    }

    private static ActivityId IdOf(CampaignRecord campaign, int index) => new(campaign.Graph.Id, index);

    private bool IsUnreachable(MemberKey holder) => !View.Has(holder) || IsSilent(holder.Agent);

    // A removed process can neither renew a lease nor deliver a result, which no member could fetch.
    private bool IsFenced(MemberKey holder) => _leases.Count > 0 && !holder.Agent.IsSite && !View.Has(holder);

    private bool CanBeLeased(CampaignRecord campaign, int index) =>
        _protocol >= ProtocolVersion.Leases && !campaign.IsReuseCheck(index);

    // Whether an attempt stays open although the new view lacks its holder.
    private bool OutlivesHolder(CampaignRecord campaign, int index, bool hasLeftOrderly, ApplyResult applied)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        if (!CanBeLeased(campaign, index) || (hasLeftOrderly && !_restarts.ContainsKey(record.Holder.Agent)))
        {
            return false;
        }

        bool isAwaited = Await(campaign, index, _workMicros);
        if (View.Find(record.Holder.Agent) is not { } successor || !AwaitReport(campaign, index))
        {
            return isAwaited;
        }

        record.Holder = successor.Key;
        applied.Returned.Add((IdOf(campaign, index), RunOf(campaign, index), successor.Key));
        return true;
    }

    // Whether an attempt stays open although its holder, which is still a member, has missed a report.
    private bool OutlivesDeadline(CampaignRecord campaign, int index)
    {
        ActivityRecord record = campaign.Activities[index];
        return CanBeLeased(campaign, index) && !_leases.GetValueOrDefault(IdOf(campaign, index)).IsAbsent
            && record.DeadlineMicros != LimitEndMicros(campaign, index)
            && Await(campaign, index, Math.Max(1, record.DeadlineMicros - _limits().ProgressWaitMicros));
    }

    // Begins an absence unless one has begun, and sets the deadline. Returns whether the lease has time left.
    private bool Await(CampaignRecord campaign, int index, long sinceMicros)
    {
        MemberKey holder = campaign.Activities[index].Holder;
        AttemptLease lease = _leases.GetValueOrDefault(IdOf(campaign, index));

        // Work that has run on through an absence is no longer short. Its host may be dead, so that earns the minimum.
        long leastLost = lease.IsAbsent && campaign.Activities[index].State != ActivityState.Assigned
            ? Math.Min(LeaseRule.MinMicros, _micros - campaign.Activities[index].BeganMicros) : 0;
        if (!lease.IsAbsent)
        {
            lease = new(lease.EarlierMicros, sinceMicros, long.MaxValue, IsRestarting(holder));
        }

        // A pilot ends with its allocation, and another one takes its place.
        long pilotEnd = _capabilitiesOf(holder.Agent)?.EndsMicros ?? 0;
        bool canMove = !campaign.Starts.IsUsed(index) && (pilotEnd > 0 || CanMove(campaign, index));
        long length = Math.Max(
            LeaseRule.Micros(campaign.Spec(index), Math.Max(leastLost, LostMicros(campaign, index, lease)), canMove),
            lease.IsRestart ? LeaseRule.RestartMicros : 0);

        // A lease counts from when the work could move, or the first agent back from an outage would end all others'.
        long until = canMove ? Math.Min(lease.UntilMicros, sinceMicros + length) : lease.AbsentSinceMicros + length;
        long left = _isEvicted(holder.Agent) ? -1
            : Math.Min(until - _workMicros, pilotEnd > 0 ? pilotEnd - _micros : long.MaxValue);
        _leases[IdOf(campaign, index)] = lease with { UntilMicros = _workMicros + left };
        MoveDeadline(campaign, index, _workMicros + left);
        SetNote(campaign, index, LeaseNote.Of(holder.Agent.Text, _micros + left, campaign.NoteOf(index)));
        return left > 0;
    }

    // An agent that is back has to report the attempt. Coming and going does not add up these waits.
    private bool AwaitReport(CampaignRecord campaign, int index)
    {
        long due = Math.Min(_workMicros, _leases[IdOf(campaign, index)].UntilMicros) + _limits().StartWaitMicros;
        MoveDeadline(campaign, index, due);
        SetNote(campaign, index, LeaseNote.Reported(campaign.NoteOf(index)));
        return due > _workMicros;
    }

    private void AwaitReportsOf(AgentId agent)
    {
        foreach (ActivityId activity in _leases.Where(one => one.Value.IsAbsent).Select(one => one.Key))
        {
            CampaignRecord campaign = Find(activity.Campaign)!;
            if (campaign.Activities[activity.Index].Holder == View.Find(agent)?.Key)
            {
                AwaitReport(campaign, activity.Index);
            }
        }
    }

    // The absence does not count against the time limit, because the host may have been suspended.
    private void RenewLease(CampaignRecord campaign, int index, RunReport report)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        AttemptLease lease = _leases.GetValueOrDefault(IdOf(campaign, index));
        long earlier = record.State switch
        {
            ActivityState.StagingIn when report.State == ActivityState.Running => _workMicros - record.BeganWorkMicros,
            ActivityState.Running when lease.IsAbsent => _workMicros - lease.AbsentSinceMicros,
            _ => 0,
        };
        if (CanBeLeased(campaign, index) && (lease.IsAbsent || earlier >= MinStagingMicros))
        {
            record.BeganWorkMicros += earlier;
            _leases[IdOf(campaign, index)] = new(lease.EarlierMicros + earlier, 0, 0, lease.IsRestart);
        }
    }

    private void MoveDeadline(CampaignRecord campaign, int index, long micros)
    {
        if (campaign.Activities[index].DeadlineMicros != micros)
        {
            ClearDeadline(campaign, index);
            campaign.Activities[index].DeadlineMicros = micros;
            Deadlines.Add(campaign, index);
        }
    }

    // A checkpoint saves the run time, but not the staging or the place in a queue.
    private static long LostMicros(CampaignRecord campaign, int index, AttemptLease lease)
    {
        ActivityRecord record = campaign.Activities[index];
        long ran = record.State == ActivityState.Assigned ? 0 : lease.AbsentSinceMicros - record.BeganWorkMicros;
        if (record.State == ActivityState.Running && campaign.Checkpoints.Of(index) is not null
            && campaign.Spec(index).Checkpoint?.Interval is { } interval)
        {
            ran = Math.Min(ran, interval.Ticks / TimeSpan.TicksPerMicrosecond);
        }

        return lease.EarlierMicros + ran;
    }

    private bool CanMove(CampaignRecord campaign, int index)
    {
        (AgentId holder, ActivitySpec spec) = (campaign.Activities[index].Holder.Agent, campaign.Spec(index));
        return HasPlace(campaign, spec, holder) && !spec.Inputs.Any(IsOnlyAtHolder);

        bool IsOnlyAtHolder(ActivityInput input) => input.Ref is DataRef.At { Place: var place }
            && _capabilitiesOf(holder)?.MatchesPlacement(holder, place) == true && View.MembersAt(place).Count == 0;
    }

    private bool HasPlace(CampaignRecord campaign, ActivitySpec spec, AgentId besides) =>
        View.Members.Any(other => other.Agent != besides
            && (other.Capabilities.CanRun(other.Agent, campaign.Owner, spec)
                || other.Capabilities.Pilots?.From(other.Capabilities).CanRun(default, campaign.Owner, spec) == true))
        || Sites.CouldHost(campaign, spec);

    private void SaveLeases(SnapshotWriter to) => to
        .AddSorted(_leases, (activity, lease) => lease.Save(to.Add(activity)))
        .AddEach(_restarts.Values, process => to.Add(process));

    private void LoadLeases(SnapshotReader from)
    {
        from.Each(() => _leases.Add(from.Activity(), AttemptLease.Load(from)));
        from.Each(() => OnLeaving(from.Key(), isRestart: true));
    }
}
