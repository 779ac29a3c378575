using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that a canceled attempt gets the figures that its own agent reports, once, and only from protocol 24.
/// </summary>
internal sealed class UsageChecker
{
    private readonly Dictionary<(ActivityId, Attempt), CampaignChange> _canceled = [];
    private readonly HashSet<(ActivityId, Attempt)> _archived = [];

    /// <summary>Checks the events of an entry; returns the violation, or null.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change)
            .Where(change => change is { State: ActivityState.Canceled, Activity: >= 0 }))
        {
            _canceled[(new ActivityId(change.Campaign, change.Activity), change.Attempt)] = change;
        }

        foreach (AgentEvent.UsageReported usage in events.OfType<AgentEvent.UsageReported>())
        {
            if (queries.Protocol < ProtocolVersion.CanceledUsage)
            {
                return $"the usage of {usage.Activity} counts under protocol {queries.Protocol}";
            }

            foreach (((ActivityId, Attempt) key, CampaignChange change) in
                _canceled.Where(one => usage.BelongsTo(one.Value)).ToArray())
            {
                if (key != (usage.Activity, usage.Attempt) || change.Agent != entry.Author || change.Figures != null)
                {
                    return $"the usage that {entry.Author} reports of {usage.Activity} goes into {change}";
                }

                _canceled[key] = change with { Figures = usage.Used };
            }
        }

        if (entry.Event is LogEntry.SnapshotRequested)
        {
            _archived.UnionWith(_canceled.Keys
                .Where(key => queries.HeaderOf(key.Item1.Campaign)?.Location != default(ArchiveLocation)));
        }

        return entry.Event is LogEntry.Running running && !events.Any(seen => seen is AgentEvent.EntryIgnored)
            ? FindDropped(running, queries) : null;
    }

    // A campaign that has been archived may stay without the figures, also if it is back in memory.
    private string? FindDropped(LogEntry.Running running, CoreQueries queries) => (
        from report in running.Runs
        where report.Used is not null && queries.Protocol >= ProtocolVersion.CanceledUsage
            && _canceled.GetValueOrDefault((report.Activity, report.Attempt)) is { Figures: null } change
            && change.Agent == running.Author.Agent
            && queries.HeaderOf(report.Activity.Campaign) is { IsDeleted: false }
            && !_archived.Contains((report.Activity, report.Attempt))
        select $"the usage of canceled attempt {report.Attempt} of {report.Activity} is dropped").FirstOrDefault();
}
