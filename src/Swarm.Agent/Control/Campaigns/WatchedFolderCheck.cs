using Swarm.Agent.Storage.Ownership;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Refuses a colleague's campaign whose destination another user's trigger watches, before any work is done. The agent
/// that publishes checks again, because only it knows where links lead and which subfolders exist.
/// </summary>
internal static class WatchedFolderCheck
{
    /// <exception cref="SwarmException">The campaign has such a destination.</exception>
    internal static void Require(CampaignGraph graph, CampaignOwner owner, CoreQueries queries)
    {
        foreach ((TriggerRecord trigger, DataRef.At folder) in
            owner.IsConfined ? queries.Triggers.WatchesOfOthers(owner) : [])
        {
            // The rules of an agent that is away are not known.
            if (queries.View.Find(AgentId.Parse(folder.Place.Agent!)) is not { } holder)
            {
                continue;
            }

            IEnumerable<AllowRule> rules =
                holder.Capabilities.Allow.Rules.Where(rule => rule.Data.Count > 0 && rule.AppliesTo(owner));
            if (graph.Latest.SelectMany(one => one.WithBodies()).SelectMany(one => one.Outputs).OfType<DataRef.At>()
                .FirstOrDefault(at => at.Place == folder.Place && !folder.IsAbsolute
                    && RefPath.IsWithin(at.Path, folder.Path)
                    && (trigger.Terms.WatchesSubfolders || at.Path == folder.Path)
                    && !rules.Any(rule => rule.MayUse(at.Path))) is { } found)
            {
                throw FileRights.Watched(
                    owner, Printable.Of($"{found}", 200), trigger.Owner.Name, Printable.Of($"{folder}", 200));
            }
        }
    }
}
