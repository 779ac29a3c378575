using Swarm.Core.Messages;

namespace Swarm.Simulation.Checkers;

// The log itself assigns the calls of a service, and ends the service (docs/design/services.md).
internal sealed partial class LifecycleChecker
{
    private bool IsRuledByService(ActivityId activity, Lifecycle lifecycle, CampaignChange change) =>
        _graphs[activity.Campaign].Activities[activity.Index].Service switch
        {
            { IsCall: true } => change is { State: ActivityState.Assigned } or { Code: ErrorCode.ServiceLost }
                or { Facts.Cause: StatusCause.GivenBack }
                || (change.State is ActivityState.Completed or ActivityState.Failed && lifecycle.State.IsOpen()
                    && EarlierCalls(activity).Any(one => one.State.IsOpen())),
            { IsHost: true } use => change.State == ActivityState.Completed
                || (use.Recovery == ServiceRecovery.None && lifecycle.State == ActivityState.Running
                    && change.State is ActivityState.Created or ActivityState.Queued),
            _ => false,
        };

    private static bool MayOverlap(ActivitySpec call) => call is { StartsOnce: false, Instrument: null };

    // For a service, all of its calls.
    private IEnumerable<(ActivitySpec Spec, ActivityState State)> EarlierCalls(ActivityId activity)
    {
        IReadOnlyList<ActivitySpec> all = _graphs[activity.Campaign].Activities;
        ServiceUse use = all[activity.Index].Service!;
        return from index in Enumerable.Range(0, use.IsHost ? all.Count : activity.Index)
               where all[index].Service is { IsHost: false } other && other.Name == use.Name
               select (all[index], _lifecycles[activity with { Index = index }].State);
    }

    // The losses of a service count from its last call.
    private void CreditService(ActivityId activity, CampaignChange change)
    {
        CampaignGraph graph = _graphs[activity.Campaign];
        if (change.State == ActivityState.Completed && graph.Activities[activity.Index].Service is { IsCall: true } use
            && graph.TryFind(use.Name, out int host))
        {
            _lifecycles[activity with { Index = host }].LostWith.Clear();
        }
    }

    private string? OnServiceChange(ActivityId activity, Lifecycle lifecycle, CampaignChange change)
    {
        CampaignGraph graph = _graphs[activity.Campaign];
        ServiceUse use = graph.Activities[activity.Index].Service!;
        (ActivitySpec Spec, ActivityState State)[] earlier = [.. EarlierCalls(activity)];
        if (change.Facts.Cause == StatusCause.GivenBack)
        {
            return Array.TrueForAll(earlier, one => one.State == ActivityState.Completed)
                ? "it loses its turn although the earlier calls have completed" : null;
        }

        bool mayFollow = change.State == ActivityState.Assigned && MayOverlap(graph.Activities[activity.Index]);
        if (!Array.TrueForAll(
            earlier, one => one.State.IsFinal() || (mayFollow && one.State.IsOpen() && MayOverlap(one.Spec))))
        {
            return "it changes although an earlier call of its service has not ended";
        }

        if (use.IsHost)
        {
            return change.State == ActivityState.Completed ? null : "a service starts again, and loses its state";
        }

        graph.TryFind(use.Name, out int index);
        Lifecycle host = _lifecycles[activity with { Index = index }];
        if (change.State != ActivityState.Assigned)
        {
            return host.State.IsFinal() ? null : "it fails although its service has not ended";
        }

        if (host.State != ActivityState.Running || change.Agent != host.Holder.Agent)
        {
            return "it is assigned to an agent that does not run its service";
        }

        (lifecycle.Holder, lifecycle.Opened) = (host.Holder, change.Attempt);
        (lifecycle.OpenedMicros, lifecycle.AbsentSince, lifecycle.IsRestart) = (_workMicros, null, false);
        lifecycle.Due = _workMicros + _limits.StartWaitMicros;
        return _winners.TryAdd((activity, change.Attempt), host.Holder) ? null : "an attempt is assigned twice";
    }
}
