using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>An activity with a pause is not ready before its end, and a requeue does not begin it anew.</summary>
internal sealed class PauseChecker
{
    private readonly Dictionary<ActivityId, long> _ends = [];

    /// <summary>Checks the changes of an entry; returns the violation, or null.</summary>
    internal string? Check(List<AgentEvent> events, CoreQueries queries)
    {
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(one => one.Change))
        {
            if (change.Activity >= 0 && queries.Find(change.Campaign) is { } campaign
                && Follow(campaign, change) is { } wrong)
            {
                return $"{change.Campaign}/{change.Activity} {wrong}";
            }
        }

        return null;
    }

    private string? Follow(CampaignQueries campaign, CampaignChange change)
    {
        ActivityId id = new(change.Campaign, change.Activity);
        foreach (int child in change.State == ActivityState.Completed && _ends.Count > 0
            ? campaign.Graph.Children(id.Index) : [])
        {
            _ends.Remove(id with { Index = child });
        }

        if (campaign.Graph.Activities[id.Index].Pause is not { } pause || campaign.Record.IsReuseCheck(id.Index))
        {
            return null;
        }

        bool pauses = change.Facts.Wait?.Kind == WaitKind.Time;
        if (!pauses && change.State != ActivityState.Queued)
        {
            return null;
        }

        _ends.TryAdd(id, pause.EndMicros(change.BrokerMicros));
        return pauses == change.BrokerMicros < _ends[id] ? null
            : pauses ? "pauses after its time" : "is ready before its time";
    }
}
