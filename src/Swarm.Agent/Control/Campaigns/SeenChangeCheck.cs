using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Checks that a watcher resumes in the history that it has followed. After a restore the same numbers mean other
/// changes, so it would miss some, wait for an end that has passed, or mix the results of two runs.
/// </summary>
internal static class SeenChangeCheck
{
    /// <summary>Whether this agent has not read a change yet.</summary>
    /// <param name="seen">The last change that the client has received; null for no check.</param>
    /// <param name="queries">The state, on the event loop.</param>
    /// <param name="watch">The changes.</param>
    /// <exception cref="SwarmException">The log has lost that change.</exception>
    internal static bool IsBehind(V1.SeenChange? seen, CoreQueries queries, CampaignWatch watch)
    {
        if (seen is not { Number: > 0 })
        {
            return false;
        }

        CampaignId id = CampaignSelector.Campaign(queries, seen.CampaignId).Graph.Id;
        CampaignChange? own = watch.Slice(id, seen.Number - 1, 1) is [var found] ? found : null;

        // The log's time never decreases, so an agent that is past the change's time is not merely behind.
        if (own is null && queries.BrokerMicros <= seen.BrokerMicros)
        {
            return true;
        }

        if (own?.BrokerMicros != seen.BrokerMicros)
        {
            throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"a restore or recovery of the log has set campaign {id} back, and it goes on from there. What was "
                + $"shown or saved so far may be outdated: follow it with 'swarm campaign watch {id}', or run its "
                + $"file again with --id {id} to get its values and results");
        }

        return false;
    }
}
