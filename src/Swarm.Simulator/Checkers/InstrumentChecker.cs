using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// At most one activity that names an instrument is open at a time, and during a hold it is the holder's.
/// </summary>
internal sealed class InstrumentChecker
{
    private readonly Dictionary<string, ActivityId> _users = [];
    private readonly Dictionary<string, CampaignId> _holders = [];

    /// <summary>Checks the changes of an entry; returns the violation, or null.</summary>
    internal string? Check(List<AgentEvent> events, CoreQueries queries)
    {
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(one => one.Change))
        {
            if (change.Activity < 0)
            {
                foreach (string name in _holders.Keys.Where(one => _holders[one] == change.Campaign).ToArray())
                {
                    if (change.State.IsFinal())
                    {
                        _holders.Remove(name);
                    }
                }
            }
            else if (queries.Find(change.Campaign) is { } campaign && !campaign.Record.IsReuseCheck(change.Activity)
                && campaign.Graph.Activities[change.Activity].Instrument is { } use && Follow(use, change) is { } wrong)
            {
                return $"{change.Campaign}/{change.Activity} gets '{use.Name}' {wrong}";
            }
        }

        return null;
    }

    private string? Follow(InstrumentUse use, CampaignChange change)
    {
        ActivityId id = new(change.Campaign, change.Activity);
        bool isUser = _users.GetValueOrDefault(use.Name) == id;
        if (change.State.IsOpen())
        {
            return !isUser && !_users.TryAdd(use.Name, id) ? $"while {_users[use.Name]} runs"
                : _holders.TryGetValue(use.Name, out CampaignId holder)
                    && (holder != id.Campaign || use.Hold == HoldChange.Take) ? $"while {holder} holds it"
                : null;
        }

        if (isUser)
        {
            _users.Remove(use.Name);
        }

        if (use.Hold == HoldChange.Take && change.State == ActivityState.Completed)
        {
            _holders[use.Name] = id.Campaign;
        }
        else if (use.Hold == HoldChange.Release && change.State.IsFinal()
            && _holders.GetValueOrDefault(use.Name) == id.Campaign)
        {
            _holders.Remove(use.Name);
        }

        return null;
    }
}
