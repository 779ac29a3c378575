using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Control.Data;

/// <summary>
/// The campaigns that have files at this agent but are not in the log, because a restore or a recovery lost them.
/// Their outputs may be all that is left of the work, so only a person removes those. Thread-safe.
/// </summary>
internal sealed class OrphanedCampaigns(ICoreReader reader, DiskContentStore store, ILogger<OrphanedCampaigns> logger)
    : IAgentEventListener
{
    private readonly Lock _gate = new();
    private readonly HashSet<CampaignId> _orphans = [];

    private AgentFolders Folders => store.Folders;

    private string Outputs => Path.Combine(Folders.Root, RefPath.Campaigns);

    private string[] Records => [Folders.Published, Folders.AllLogs, Folders.InputVersions, Folders.Leftovers];

    /// <summary>Moves an orphan's files aside when a new campaign takes its id, so that the two do not mix.</summary>
    public void OnEvent(AgentEvent agentEvent)
    {
        if (agentEvent is AgentEvent.CampaignAccepted { Graph: var graph } && Remove(graph.Id))
        {
            MakeRoomFor(graph);
        }
    }

    /// <summary>Moves aside the files under the id of a campaign that has not run at this agent yet.</summary>
    internal void MakeRoomFor(CampaignGraph graph)
    {
        if (!HasRun(graph))
        {
            return;
        }

        CampaignId id = graph.Id;
        string aside = Path.Combine(Folders.Orphaned, $"{id}-{RandomBytes.NewHex(4)}");
        foreach (string parent in Records.Prepend(Outputs)
            .Where(parent => Directory.Exists(Path.Combine(parent, id.Text))))
        {
            try
            {
                Directory.CreateDirectory(aside);
                Directory.Move(Path.Combine(parent, id.Text), Path.Combine(aside, Path.GetFileName(parent)));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The new campaign's outputs then replace the old ones file by file, and its manifests are unaffected.
                Log.OrphanNotMoved(logger, id, e.Message);
            }
        }
    }

    /// <summary>Finds them. Called when the log has been replayed, and before anything runs.</summary>
    internal async Task OnCaughtUpAsync(CancellationToken cancellationToken)
    {
        HeaderList known = await reader.QueryAsync((core, _) => core.Queries.Headers, cancellationToken);
        HashSet<CampaignId> found =
            [.. Records.Concat([Outputs, Folders.Copies]).SelectMany(AgentFolders.CampaignsIn)];
        found.ExceptWith(known.ChangedSince(null).Select(header => header.Id));
        lock (_gate)
        {
            _orphans.UnionWith(found);
        }
    }

    /// <summary>The folders with their outputs.</summary>
    internal string[] FindFolders() =>
    [
        .. List().Select(Folders.Campaign).Where(Directory.Exists),
        .. Directory.Exists(Folders.Orphaned) ? Directory.GetDirectories(Folders.Orphaned) : [],
    ];

    /// <summary>Removes the logs, records and copies of those that have no outputs here.</summary>
    internal void RemoveRemains()
    {
        foreach (CampaignId id in List().Where(id => !Directory.Exists(Folders.Campaign(id))))
        {
            // The lock keeps a new campaign with this id from starting meanwhile.
            lock (_gate)
            {
                if (_orphans.Remove(id))
                {
                    store.Copies.Remove([.. store.Copies.All.Where(set => set.Campaign == id)]);
                    Array.ForEach(Records, parent => FolderRemoval.Remove(Path.Combine(parent, id.Text)));
                }
            }
        }
    }

    // A user may also have made the folder, with inputs for the campaign.
    private bool HasRun(CampaignGraph graph) =>
        Records.Any(parent => Directory.Exists(Path.Combine(parent, graph.Id.Text)))
        || (graph.Activities.Any(one => Directory.Exists(Path.Combine(Folders.Campaign(graph.Id), Slug.Of(one.Name))))
            && !graph.Activities.SelectMany(one => one.Inputs).Any(input => input.Ref is DataRef.Folder));

    private CampaignId[] List()
    {
        lock (_gate)
        {
            return [.. _orphans.Order()];
        }
    }

    private bool Remove(CampaignId id)
    {
        lock (_gate)
        {
            return _orphans.Remove(id);
        }
    }
}
