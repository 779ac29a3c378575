using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// A campaign's own hook runs exactly if its event happens, and does not affect the outcome. One that is in progress
/// during a retry finishes for the earlier event; a hook of the end then runs again if the retry succeeds.
/// </summary>
internal sealed class CampaignHookChecker
{
    private readonly HashSet<ActivityId> _inProgress = [];
    private readonly HashSet<ActivityId> _overtaken = [];
    private readonly HashSet<ActivityId> _toldOfFailure = [];

    /// <summary>Checks one change.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, CampaignQueries campaign, CampaignChange change, int protocol)
    {
        if (change.Activity < 0)
        {
            _overtaken.UnionWith(_inProgress.Where(
                hook => entry.Event is LogEntry.CampaignRetried && hook.Campaign == change.Campaign));
            return change.State.IsFinal() ? CheckEnd(campaign, change, protocol) : null;
        }

        ActivityId id = new(change.Campaign, change.Activity);
        if (campaign.Graph.Activities[change.Activity].Hook is not { Target: null } own)
        {
            return null;
        }

        bool wasInProgress = _inProgress.Contains(id);
        if (change.State.IsFinal())
        {
            _inProgress.Remove(id);
        }

        if (!wasInProgress)
        {
            _overtaken.Remove(id);
        }

        if (change.State == ActivityState.Queued && _inProgress.Add(id))
        {
            _ = HasSucceeded(campaign) ? _toldOfFailure.Remove(id) : _toldOfFailure.Add(id);
        }

        return change.State == ActivityState.Queued && !_overtaken.Contains(id) && !HasHappened(campaign, own)
            ? $"the hook {id} is ready without its event" : null;
    }

    private static IEnumerable<ActivityState> WorkOf(CampaignQueries campaign) => campaign.Graph.Activities.Index()
        .Where(one => one.Item.Hook is null).Select(one => campaign.Activity(one.Index).State);

    private static bool HasSucceeded(CampaignQueries campaign) =>
        WorkOf(campaign).All(state => state == ActivityState.Completed);

    private static bool HasHappened(CampaignQueries campaign, ActivityHook hook) =>
        hook.On == HookEvent.Start || (WorkOf(campaign).All(state => state.IsFinal())
            && (hook.On == HookEvent.End || HasSucceeded(campaign) == (hook.On == HookEvent.Success)));

    private string? CheckEnd(CampaignQueries campaign, CampaignChange change, int protocol)
    {
        if (HasSucceeded(campaign) != (change.State == ActivityState.Completed))
        {
            return $"{change.Campaign} is {change.State}, which its activities other than hooks do not give";
        }

        bool owesSuccess = protocol >= ProtocolVersion.LateSuccess && change.State == ActivityState.Completed
            && campaign.Graph.Activities.Index()
                .All(one => campaign.Activity(one.Index).State != ActivityState.Canceled);
        foreach ((int index, ActivitySpec spec) in campaign.Graph.Activities.Index())
        {
            (ActivityId id, ActivityState state) = (new(change.Campaign, index), campaign.Activity(index).State);
            if (spec.Hook is not { Target: null } hook || state == ActivityState.Canceled)
            {
                continue;
            }

            if (!_overtaken.Contains(id) && HasHappened(campaign, hook) == (state == ActivityState.Skipped))
            {
                return $"the hook {id} is {state} at the end";
            }

            if (owesSuccess && hook.On == HookEvent.End && _toldOfFailure.Contains(id))
            {
                return $"the hook {id} has last reported a failure, but its campaign has completed";
            }
        }

        return null;
    }
}
