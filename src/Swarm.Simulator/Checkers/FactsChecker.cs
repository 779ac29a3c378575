using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that a change has the facts that its agent reported, and before protocol 24 those that an older agent reads
/// from its text.
/// </summary>
internal static class FactsChecker
{
    /// <summary>Checks the changes of an entry; returns the violation, or null.</summary>
    internal static string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        if (entry.Event is not LogEntry.Finished finished)
        {
            return null;
        }

        return (
            from seen in events.OfType<AgentEvent.CampaignChanged>()
            let change = seen.Change
            where change is { Code: ErrorCode.ExitCode, Activity: >= 0 }
            let id = new ActivityId(change.Campaign, change.Activity)
            from run in finished.Runs.Where(run => run.Activity == id && run.Attempt == change.Attempt).Take(1)
            where change.Facts with { IsRetried = false } != (queries.Protocol >= ProtocolVersion.TypedStatus
                ? run.Outcome.Facts : OlderTexts.OfMessage(change.Code, change.Message))
            select $"{id} failed with other facts than protocol {queries.Protocol} gives it")
            .FirstOrDefault();
    }
}
