using Swarm.Core.Messages;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Runs;

// The calls of services. One is queued when the call before it has succeeded here, or has been closed by the log.
internal sealed partial class LocalRunQueue
{
    // For each service, the calls that the later ones wait for.
    private readonly Dictionary<ActivityId, SortedSet<int>> _turns = [];
    private readonly HashSet<Run> _waitingCalls = [];

    // They last until the log has answered the results so far with more calls.
    private bool HasCallBacklog => _waitingCalls.Count > ServiceTable.Window / 4;

    private static ActivityId? ServiceOf(CampaignGraph graph, int index) =>
        graph.Activities[index].Service is { IsCall: true } && ServiceTable.HostOf(graph, index) is >= 0 and var host
            ? new ActivityId(graph.Id, host) : null;

    /// <summary>Whether the services that can move are about to. They finish their call, and begin no other.</summary>
    internal bool AreServicesLeaving { get; set; }

    /// <summary>Whether an activity is a service that is running a call.</summary>
    internal bool IsInCall(ActivityId service) => _turns.TryGetValue(service, out SortedSet<int>? calls)
        && _runs.GetValueOrDefault(service with { Index = calls.Min }) is { State: not ActivityState.Assigned };

    // The service of a call that must not begin here; null for any other run.
    private ActivityRecord? FindLeavingService(Run run) => AreServicesLeaving
        && ServiceOf(run.Order.Graph, run.Order.Activity.Index) is { } service
        && run.Order.Graph.Activities[service.Index].CanContinueElsewhere
            ? state.Ledger.Find(service.Campaign)!.Activities[service.Index] : null;

    // Returns whether the run has to wait.
    private bool JoinTurns(Run run)
    {
        RunOrder order = run.Order;
        if (order.Reuse is not null || ServiceOf(order.Graph, order.Activity.Index) is not { } service)
        {
            return false;
        }

        _turns.TryAdd(service, []);
        _turns[service].Add(order.Activity.Index);
        return _turns[service].Min < order.Activity.Index;
    }

    private void PassTurn(ActivityId call)
    {
        if (_turns.Count == 0 || _turns.FirstOrDefault(one => one.Key.Campaign == call.Campaign
            && one.Value.Contains(call.Index)) is not (var service, { } calls))
        {
            return;
        }

        calls.Remove(call.Index);
        if (calls.Count == 0)
        {
            _turns.Remove(service);
        }
        else if (_runs.TryGetValue(call with { Index = calls.Min }, out Run? next) && _waitingCalls.Remove(next))
        {
            Enqueue(next);
        }
    }
}
