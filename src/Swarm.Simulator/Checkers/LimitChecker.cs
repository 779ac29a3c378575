using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that the log never opens an attempt while one of its concurrency limits is full.</summary>
internal sealed class LimitChecker
{
    private readonly Dictionary<ActivityId, (string Owner, ActivitySpec Spec)> _open = [];
    private CoreQueries? _queries;

    /// <summary>Whether the replicated rule holds an activity back after the last entry.</summary>
    internal bool IsHeldBack(ActivityId activity) =>
        _queries is { Protocol: >= ProtocolVersion.CampaignControls }
        && _queries.Find(activity.Campaign) is { } campaign
        && FullLimit(campaign.Owner.Name, campaign.Graph.Activities[activity.Index]) is not null;

    /// <summary>Checks the changes of one entry.</summary>
    internal string? Check(IEnumerable<AgentEvent> events, CoreQueries queries)
    {
        _queries = queries;
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change)
            .Where(change => change.Activity >= 0))
        {
            ActivityId id = new(change.Campaign, change.Activity);
            CampaignQueries campaign = queries.Find(change.Campaign)!;
            ActivitySpec spec = campaign.Graph.Activities[change.Activity];
            if (!change.State.IsOpen())
            {
                _open.Remove(id);
            }
            else if (change.State == ActivityState.Assigned && spec.Limits.Count > 0)
            {
                if (queries.Protocol >= ProtocolVersion.CampaignControls
                    && FullLimit(campaign.Owner.Name, spec) is { } full)
                {
                    return $"{id} is assigned although {full.Max} attempts are open under its limit '{full.Name}'";
                }

                _open[id] = (campaign.Owner.Name, spec);
            }
        }

        return null;
    }

    /// <summary>A limit of an owner's activity that is full now, or null.</summary>
    internal ConcurrencyLimit? FullLimit(string owner, ActivitySpec spec) => spec.Limits.FirstOrDefault(limit =>
        _open.Values.Count(open => open.Owner == owner && open.Spec.Limits.Any(held => held.Name == limit.Name))
            >= limit.Max);
}
