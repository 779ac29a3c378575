using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that a result keeps the environment that its agent resolved, and only from protocol 12.</summary>
internal static class EnvironmentChecker
{
    /// <summary>Checks the changes of an entry; returns the violation, or null.</summary>
    internal static string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries) =>
        entry.Event is not LogEntry.Finished finished ? null : (
            from change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change)
            where change is { State: ActivityState.Completed, Activity: >= 0, Figures.IsReused: false }
            let id = new ActivityId(change.Campaign, change.Activity)
            where finished.Runs.Where(run => run.Activity == id && run.Attempt == change.Attempt)
                .Select(run => run.Outcome).FirstOrDefault() is ActivityOutcome.Succeeded succeeded
                && change.Figures!.Environment
                    != (queries.Protocol >= ProtocolVersion.Pipelines ? succeeded.Figures.Environment : "")
            select $"{id} completed in '{change.Figures!.Environment}' under protocol {queries.Protocol}")
            .FirstOrDefault();
}
