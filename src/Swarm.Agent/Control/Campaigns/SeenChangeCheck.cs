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

        // The log's time never decreases, so an agent that is past the change's time is not merely behind.
        bool isPast = queries.BrokerMicros > seen.BrokerMicros;

        // A deleted campaign keeps its header.
        if (CampaignId.TryParse(seen.CampaignId, out CampaignId gone) && queries.HeaderOf(gone) is null)
        {
            return !isPast ? true : throw new SwarmException(
                ErrorCode.LostFromLog,
                $"a restore or recovery of the log has lost campaign {gone}: submit it again, and note that its "
                + "activities may have run already");
        }

        CampaignId id = CampaignSelector.Campaign(queries, seen.CampaignId).Graph.Id;
        CampaignChange? own = watch.Slice(id, seen.Number - 1, 1) is [var found] ? found : null;
        if (own is null && !isPast)
        {
            return true;
        }

        if (own?.BrokerMicros != seen.BrokerMicros)
        {
            throw new SwarmException(
                ErrorCode.LostFromLog,
                $"a restore or recovery of the log has lost progress of campaign {id}, so what was shown or saved so "
                + $"far may be outdated. Follow the campaign that the log has now with 'swarm campaign watch {id}', "
                + $"or run its file again with --id {id} to get its values and results");
        }

        return false;
    }
}
