using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// From protocol 20, work that meets an outage waits outside the ready set until a deadline (docs/design/attempts.md).
internal sealed partial class CampaignLedger
{
    // The view shows when an absent agent returns, so nothing has to probe for it.
    private const long NoProbe = long.MaxValue;

    // Of the interruptions that are this far apart, one in ten counts. Work that fits into no pilot still ends.
    private const long SpreadMicros = 600_000_000;
    private const int SpreadShare = 10;

    /// <summary>The activities that wait for a source, a server or disk space.</summary>
    internal OutageTable Outages { get; } = new();

    /// <summary>Lets the waiting activities try whose turn has come. Called at the end of each entry.</summary>
    internal void WakeDue(ApplyResult applied)
    {
        EndPauses(applied);
        EndOverdueStops(applied);
        Instruments.FenceAbsentHolders(_micros, applied);
        while (Outages.ExpiredAt(_micros) is { } expired)
        {
            Wake(expired, applied);
        }

        while (Outages.DueAt(_micros) is { } group)
        {
            // A probe that is still staging is probably getting its data, so their number doubles.
            int staging = group.Trying.Count(one => Find(one.Campaign)!.Activities[one.Index].State.IsOpen());
            int count = group.Passed > 0 ? group.Passed * Outage.WakeFactor : Math.Max(1, staging);
            group.Passed = 0;
            ScheduleProbe(group);
            foreach ((_, _, ActivityId activity) in group.Held.Take(count).ToArray())
            {
                Wake(activity, applied);
            }
        }
    }

    /// <summary>Ends the waits for source agents that are members again or are evicted.</summary>
    internal void WakeReaders(ApplyResult applied)
    {
        foreach (OutageTable.Group group in Outages.Groups.Where(one => one.ProbeMicros == NoProbe).ToArray())
        {
            foreach ((_, _, ActivityId activity) in IsAbsent(group.Source) ? [] : group.Held.ToArray())
            {
                Wake(activity, applied);
                Outages.Set(activity, null);
            }
        }
    }

    /// <summary>Whether a campaign can do nothing until an absent agent or server returns.</summary>
    internal bool OnlyAwaitsHosts(CampaignRecord campaign)
    {
        bool awaits = false;
        for (int i = 0; i < campaign.Activities.Length; i++)
        {
            ActivityState state = campaign.Activities[i].State;
            if (campaign.NoteOf(i).Facts.Wait?.Kind
                    is WaitKind.Agent or WaitKind.Server or WaitKind.BatchSystem or WaitKind.Lease
                || (state == ActivityState.Queued && !HasPlace(campaign, campaign.Spec(i), besides: default)))
            {
                awaits = true;
            }
            else if (state == ActivityState.Queued || state.IsOpen())
            {
                return false;
            }
        }

        return awaits;
    }

    private bool IsAbsent(Placement? source) => source is not null && View.MembersAt(source).Count == 0
        && !(AgentId.TryParse(source.Agent, out AgentId named) && _isEvicted(named));

    private bool IsHeldByOutage(CampaignRecord campaign, int index) =>
        Outages.Find(IdOf(campaign, index)) is { IsHeld: true };

    private bool IsSpreadOut(in ActivityRecord record, ErrorCode code) => _protocol >= ProtocolVersion.Waits
        && code is ErrorCode.Draining or ErrorCode.JobLost or ErrorCode.AgentLost
        && _micros - record.ReadyMicros >= SpreadMicros && record.Attempt.Number % SpreadShare != 0;

    /// <summary>Closes an attempt that met an outage; false, without a change, for any other outcome.</summary>
    private bool TryAwaitOutage(CampaignRecord campaign, int index, ActivityOutcome outcome, ApplyResult applied)
    {
        ChangeReason reason = outcome is ActivityOutcome.Succeeded ? ChangeReason.None : ChangeReason.Of(outcome);
        if (Outage.Of(reason.Code, outcome.Outage) is not { } outage || !MayAwait(campaign, index, outage))
        {
            return false;
        }

        AgentId holder = campaign.Activities[index].Holder.Agent;
        OutageWait wait = NextWait(campaign, index, outage, reason.Message);
        bool isOver = wait.IsHeld && (_micros >= wait.UntilMicros || outage.Kind == OutageKind.Permanent);
        if (isOver && campaign.IsReuseCheck(index))
        {
            return false;
        }

        Close(campaign, index, false, applied);
        if (isOver)
        {
            string message = outage.Expiry(wait.Outage.LimitFor(campaign.Spec(index)), reason.Message);
            ChangeReason expiry = new(ErrorCode.WaitExpired, message) { Facts = StatusFacts.Of(outage.WaitUntil(0)) };
            Outages.Set(IdOf(campaign, index), null);
            FailPermanently(campaign, index, outage.Kind == OutageKind.Permanent ? reason : expiry, applied);
            return true;
        }

        if (!wait.IsHeld && reason.Code == ErrorCode.DiskFull)
        {
            // While others have room, an agent that is quickly free again must not attract all work.
            applied.Ended.Add(new EndedRun(campaign.Graph, index, holder, -1));
        }

        JoinOutage(campaign, index, wait, holder);
        StatusNote note = wait.IsHeld ? wait.Note : StatusNote.None;
        reason = wait.IsHeld ? reason with { Message = note.Text, Facts = note.Facts } : reason;
        NextAttempt(campaign, index, reason, applied);
        campaign.Activities[index].Holder = default;
        SetNote(campaign, index, note);
        AwaitParents(campaign, index, applied);
        return true;
    }

    // A member must not be able to hold work back for an agent that the work does not need.
    private bool MayAwait(CampaignRecord campaign, int index, Outage outage) =>
        _protocol >= ProtocolVersion.Waits && !campaign.Activities[index].Holder.Agent.IsSite
        && campaign.Hosted is not { CanRunAtHome: true } && !campaign.Starts.IsUsed(index)
        && (outage.Kind != OutageKind.Agent || campaign.Spec(index).Inputs.Any(
            input => input.Ref is DataRef.At { Place.Site: null } at && at.Place.ToString() == outage.Name));

    private OutageWait NextWait(CampaignRecord campaign, int index, Outage outage, string why)
    {
        OutageWait? last = Outages.Find(IdOf(campaign, index));
        OutageTable.Group? server = outage.Kind == OutageKind.Server ? Outages.GroupOf(outage) : null;
        outage = outage with
        {
            IsConfirmed = outage.IsConfirmed || server is { IsConfirmed: true } || last is { Outage.IsConfirmed: true },
        };
        (long since, int tries) = (last?.SinceMicros ?? _micros, (last?.Tries ?? 0) + 1);
        long until = since + (outage.LimitFor(campaign.Spec(index)).Ticks / TimeSpan.TicksPerMicrosecond);

        // Another agent may have room, or a route to the server.
        AgentId holder = campaign.Activities[index].Holder.Agent;
        bool moves = outage.Kind != OutageKind.Agent && !campaign.IsReuseCheck(index) && tries <= _limits().MaxReleases
            && EligibleMembers.Others(campaign, index, View, Silent)
                .Any(other => other.Agent != holder && server?.Witnesses.Contains(other.Agent) != true);
        return new OutageWait(outage, since, until, tries, IsHeld: !moves, outage.Note(until, why));
    }

    private void JoinOutage(CampaignRecord campaign, int index, OutageWait wait, AgentId holder)
    {
        Outages.Set(IdOf(campaign, index), wait);
        OutageTable.Group group = Outages.GroupOf(wait.Outage)!;
        group.Witnesses.Add(holder);
        group.IsConfirmed |= wait.Outage.IsConfirmed;
        if (group.Held.Count == 1 || IsAbsent(group.Source))
        {
            group.Passed = 0;
            ScheduleProbe(group);
        }

        if (campaign.Reuse.CheckOf(index) is { } check)
        {
            check.Tried.Remove(holder);
        }
        else if (!IsAbsent(group.Source))
        {
            // The tries go round the agents, because the outage may end for only one of them.
            if (EligibleMembers.Others(campaign, index, View, Silent).All(other => other.Agent == holder))
            {
                campaign.ClearFailedAt(index);
            }

            campaign.MarkFailedAt(index, holder);
        }
    }

    private void ScheduleProbe(OutageTable.Group group)
    {
        TimeSpan pause = Outage.PauseAfter(TimeSpan.FromMicroseconds(_micros - group.SinceMicros));
        Outages.Schedule(
            group, IsAbsent(group.Source) ? NoProbe : _micros + (pause.Ticks / TimeSpan.TicksPerMicrosecond));
    }

    private void Wake(ActivityId activity, ApplyResult applied)
    {
        // Waking another activity may have skipped this one.
        if (Outages.Find(activity) is { IsHeld: true } wait)
        {
            CampaignRecord campaign = Find(activity.Campaign)!;
            Outages.Set(activity, wait with { IsHeld = false });
            campaign.SetNote(activity.Index, StatusNote.None);
            AwaitParents(campaign, activity.Index, applied);
        }
    }

    // A program that runs has its inputs, but may still fill the disk.
    private void TrackOutage(CampaignRecord campaign, int index, ActivityState state)
    {
        if (Outages.Find(IdOf(campaign, index)) is not { } wait || !(state.IsFinal()
            || (state == ActivityState.Running && wait.Outage.Kind is OutageKind.Agent or OutageKind.Server)))
        {
            return;
        }

        if (state is not (ActivityState.Canceled or ActivityState.Skipped))
        {
            OutageTable.Group group = Outages.GroupOf(wait.Outage)!;
            (group.SinceMicros, group.IsConfirmed) = (_micros, true);
            group.Passed++;
            group.Witnesses.Clear();
            Outages.Schedule(group, _micros);
        }

        Outages.Set(IdOf(campaign, index), null);
    }
}
