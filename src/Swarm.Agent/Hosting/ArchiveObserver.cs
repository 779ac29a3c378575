using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Runtime;
using Swarm.Agent.Snapshots;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>Follows the campaigns that the core archives, restores and deletes.</summary>
internal sealed class ArchiveObserver(
    SnapshotSaver saver, ArchiveCache cache, DeletedCampaigns deleted, CampaignWatch watch)
    : ISnapshotSink, IAgentEventListener
{
    public void Save(Effect.SaveSnapshot snapshot)
    {
        saver.Save(snapshot, watch.ChangesOf);
        cache.OnArchived(snapshot);
    }

    public void OnEvent(AgentEvent agentEvent)
    {
        if (agentEvent is AgentEvent.CampaignRestored restored)
        {
            cache.OnRestored(restored.Campaign);
        }
        else if (agentEvent is AgentEvent.CampaignDeleted campaign)
        {
            cache.OnDeleted(campaign.Header.Id);
            deleted.OnDeleted(campaign);
        }
    }
}
