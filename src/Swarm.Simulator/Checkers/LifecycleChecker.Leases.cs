using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Simulation.Checkers;

// An attempt outlives its holder's membership only within a bound, and passes only to the same agent.
internal sealed partial class LifecycleChecker
{
    private readonly Dictionary<AgentId, Incarnation> _restarts = [];

    /// <summary>Checks the attempts whose holders a new view lacks.</summary>
    internal string? CheckView(ulong sequence, List<AgentEvent> events, MemberView view, int protocol)
    {
        foreach ((ActivityId activity, Lifecycle lifecycle) in _lifecycles)
        {
            if (!lifecycle.State.IsOpen() || lifecycle.Holder.Agent.IsSite || view.Has(lifecycle.Holder))
            {
                continue;
            }

            BeginAbsence(activity, lifecycle, view);
            Member? successor = view.Find(lifecycle.Holder.Agent);
            long bound = LongestLease(activity, lifecycle) + (successor is null ? 0 : _limits.StartWaitMicros);
            if (protocol < ProtocolVersion.Leases || lifecycle.IsCheck || _workMicros >= lifecycle.AbsentSince + bound)
            {
                return $"entry {sequence}: {activity} stays with {lifecycle.Holder}, which the new view removes";
            }

            lifecycle.Holder = successor?.Key ?? lifecycle.Holder;
        }

        return events.Count > 0 ? null : $"entry {sequence} installs a view without an event";
    }

    // A revocation that leaves an overdue attempt open begins its lease.
    private void FollowRevocations(AgentInput.LogEntryRead entry, bool isApplied)
    {
        foreach (BatchItem item in isApplied && entry.Event is LogEntry.Assigned decided ? decided.Batch.Items : [])
        {
            if (item.IsRevocation && _lifecycles.GetValueOrDefault(item.Activity) is { AbsentSince: null } lifecycle
                && IsHeld(item.Activity, item.Attempt, lifecycle.Holder) && _workMicros > lifecycle.Due)
            {
                BeginAbsence(item.Activity, lifecycle, _view);
                _silentUntil[lifecycle.Holder.Agent] = long.MaxValue;
            }
        }
    }

    // A reported run may be kept from when it is taken from its agent until anything else happens to its activity.
    private static void FollowLapse(AgentInput.LogEntryRead entry, Lifecycle lifecycle, CampaignChange change)
    {
        if (change.State == ActivityState.Queued)
        {
            lifecycle.MayBeKept &= lifecycle.State == ActivityState.Created;
            return;
        }

        lifecycle.AwaitsWorker = entry.Event is LogEntry.Running && lifecycle.State.IsOpen();
        lifecycle.MayBeKept = change.State == ActivityState.Created && (lifecycle.AwaitsWorker
            || (entry.Event is LogEntry.Assigned or LogEntry.ViewInstalled
                && lifecycle.State is ActivityState.StagingIn or ActivityState.Running));
    }

    private static bool ShowsReturn(LogEntry entry, ActivityId activity) => entry switch
    {
        LogEntry.Running running =>
            running.Runs.Any(run => run.Activity == activity && run.Facts.Cause != StatusCause.LeaseEnded),
        LogEntry.Finished finished => finished.Runs.Any(run => run.Activity == activity),
        _ => false,
    };

    private string? OnKept(
        AgentInput.LogEntryRead entry, ActivityId activity, Lifecycle lifecycle, CampaignChange change)
    {
        MemberView view = entry.Event is LogEntry.ViewInstalled installed ? installed.View : _view;
        if (!lifecycle.MayBeKept || lifecycle.Attempt != change.Attempt || change.Agent != lifecycle.Holder.Agent
            || view.Find(lifecycle.Holder.Agent) is not { } back)
        {
            return "it goes on with a run that may not be kept";
        }

        if (lifecycle.AwaitsWorker && back.Key == lifecycle.Holder && !ShowsReturn(entry.Event, activity))
        {
            return "it goes on with a run whose worker is still away";
        }

        lifecycle.LostWith.Remove(lifecycle.Holder);
        (lifecycle.Holder, lifecycle.Opened) = (back.Key, change.Attempt);
        (lifecycle.AbsentSince, lifecycle.Due) = (_workMicros, _workMicros + _limits.StartWaitMicros);
        return _winners.TryAdd((activity, change.Attempt), back.Key) ? null : "an attempt is assigned twice";
    }

    private void BeginAbsence(ActivityId activity, Lifecycle lifecycle, MemberView view)
    {
        if (lifecycle.AbsentSince is null)
        {
            (lifecycle.AbsentSince, lifecycle.WasPinned) = (_workMicros, false);
            lifecycle.IsRestart = _restarts.GetValueOrDefault(lifecycle.Holder.Agent) == lifecycle.Holder.Incarnation;
        }

        ActivitySpec spec = _graphs[activity.Campaign].Activities[activity.Index];
        lifecycle.WasPinned |= spec.StartsOnce;
        lifecycle.WasPinned |= spec.Inputs.Any(input => input.Ref is DataRef.At) || !view.Members.Any(
            other => other.Agent != lifecycle.Holder.Agent && other.Capabilities.CanRun(other.Agent, spec));
    }

    private long LongestLease(ActivityId activity, Lifecycle lifecycle)
    {
        TimeSpan age = TimeSpan.FromMicroseconds(lifecycle.AbsentSince!.Value - lifecycle.OpenedMicros);
        double minutes = _graphs[activity.Campaign].Activities[activity.Index].Lease?.TotalMinutes
            ?? (lifecycle.WasPinned ? 72 * 60 : age.TotalMinutes < 1 ? 0 : Math.Min(age.TotalMinutes, 40));
        return (long)Math.Ceiling(60e6 * Math.Max(minutes, lifecycle.IsRestart ? 5 : 0));
    }

    private sealed partial class Lifecycle
    {
        internal long OpenedMicros { get; set; }

        /// <summary>When its holder was removed or fell silent; null if that has reported since.</summary>
        internal long? AbsentSince { get; set; }

        internal bool IsRestart { get; set; }

        /// <summary>Whether its last holder may get it again without a decision.</summary>
        internal bool MayBeKept { get; set; }

        /// <summary>Whether that run was taken from a worker.</summary>
        internal bool AwaitsWorker { get; set; }

        /// <summary>Whether no other member could run it at some time of the absence.</summary>
        internal bool WasPinned { get; set; }
    }
}
