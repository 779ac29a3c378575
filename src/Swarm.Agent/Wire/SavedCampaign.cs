using Swarm.Core.Messages;

namespace Swarm.Agent.Wire;

/// <summary>A campaign of a snapshot or of the archive, with all its changes.</summary>
internal sealed record SavedCampaign(CampaignImage Image, IReadOnlyList<CampaignChange> Changes);
