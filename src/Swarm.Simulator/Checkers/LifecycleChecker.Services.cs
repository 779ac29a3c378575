using Swarm.Core.Messages;

namespace Swarm.Simulation.Checkers;

// The log itself assigns the calls of a service, and ends the service (docs/design/services.md).
internal sealed partial class LifecycleChecker
{
    private bool IsRuledByService(ActivityId activity, Lifecycle lifecycle, CampaignChange change) =>
        _graphs[activity.Campaign].Activities[activity.Index].Service switch
        {
            { IsCall: true } => change is { State: ActivityState.Assigned } or { Code: ErrorCode.ServiceLost },
            { IsHost: true } use => change.State == ActivityState.Completed
                || (use.Recovery == ServiceRecovery.None && lifecycle.State == ActivityState.Running
                    && change.State is ActivityState.Created or ActivityState.Queued),
            _ => false,
        };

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
        bool hasOtherCall = Enumerable.Range(0, use.IsHost ? graph.Activities.Count : activity.Index).Any(index =>
            graph.Activities[index].Service is { IsHost: false } other && other.Name == use.Name
            && !_lifecycles[activity with { Index = index }].State.IsFinal());
        if (hasOtherCall)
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
