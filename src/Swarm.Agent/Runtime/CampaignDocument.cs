using Swarm.Core.Authorisation;

namespace Swarm.Agent.Runtime;

/// <summary>A submitted campaign: its exact bytes, their digest, and the validated graph parsed from them.</summary>
public sealed record CampaignDocument(ReadOnlyMemory<byte> Bytes, Digest Digest, CampaignGraph Graph)
{
    /// <summary>The campaign's owner, with the proof of ownership.</summary>
    public CampaignOwner Owner { get; init; } = CampaignOwner.Anonymous;

    /// <summary>The broker stores a campaign once for each of these ids, within its duplicate window.</summary>
    public string MessageId { get; init; } = "";
}
