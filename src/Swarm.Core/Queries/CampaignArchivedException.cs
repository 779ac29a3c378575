using Swarm.Core.Messages;

namespace Swarm.Core.Queries;

/// <summary>A query needs a campaign that is in the archive. The host opens it and runs the query again.</summary>
public sealed class CampaignArchivedException(CampaignHeader header) : Exception($"campaign {header.Id} is archived")
{
    public CampaignHeader Header => header;
}
