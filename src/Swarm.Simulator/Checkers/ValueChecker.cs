using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that the log keeps values from protocol 24 on, and that none is computed again as lost.</summary>
internal sealed class ValueChecker
{
    private readonly HashSet<ActivityId> _logged = [];

    /// <summary>How many values the log has taken.</summary>
    internal int Count { get; private set; }

    /// <summary>Checks the changes of an entry; returns the violation, or null.</summary>
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        IReadOnlyList<RunResult> runs = (entry.Event as LogEntry.Finished)?.Runs ?? [];
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(one => one.Change))
        {
            ActivityId id = new(change.Campaign, change.Activity);
            if (_logged.Remove(id) && change.Code == ErrorCode.InputMissing)
            {
                return $"{id} is computed again as lost, although the log has its value";
            }

            if (change.State == ActivityState.Completed && runs.FirstOrDefault(run => run.Activity == id)?.Outcome
                    is ActivityOutcome.Succeeded { Outputs.Content: not null }
                && queries.Find(id.Campaign)?.Activity(id.Index).Outputs is { } kept
                && change.Figures?.IsReused != true)
            {
                if ((kept.Content is null) == (queries.Protocol >= ProtocolVersion.LoggedValues))
                {
                    return $"the value of {id} is not treated as protocol {queries.Protocol} requires";
                }

                Count += kept.Content is not null && _logged.Add(id) ? 1 : 0;
            }
        }

        return null;
    }
}
