using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that an activity completes with the warning of its result, and only from protocol 11.</summary>
internal static class WarningChecker
{
    /// <summary>Checks the changes of an entry; returns the violation, or null.</summary>
    internal static string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        if (entry.Event is not LogEntry.Finished finished)
        {
            return null;
        }

        bool isKept = queries.Protocol >= ProtocolVersion.Warnings;
        return (
            from seen in events.OfType<AgentEvent.CampaignChanged>()
            let change = seen.Change
            where change is { State: ActivityState.Completed, Activity: >= 0, Figures.IsReused: false }
            let id = new ActivityId(change.Campaign, change.Activity)
            where finished.Runs.Where(run => run.Activity == id && run.Attempt == change.Attempt)
                .Select(run => run.Outcome).FirstOrDefault() is ActivityOutcome.Succeeded succeeded
                && change.Message != (isKept ? succeeded.Warning : "")
            let graph = queries.Find(id.Campaign)!.Graph
            where change.Attempt == Attempt.First
                || !graph.Children(id.Index).ToArray().Any(reader => graph.Activities[reader].StartsOnce)
            select $"{id} completed with the warning '{change.Message}' under protocol {queries.Protocol}")
            .FirstOrDefault();
    }
}
