namespace Swarm.Sdk.Views;

/// <summary>An agent's transfers over one link for one campaign, since the agent started.</summary>
/// <param name="Link">The other agent, or <c>scheme://host</c> for external storage.</param>
/// <param name="CampaignId">The campaign; empty for none.</param>
/// <param name="Transfers">The number of transfers.</param>
/// <param name="Bytes">The bytes transferred.</param>
/// <param name="Busy">The total transfer time.</param>
public sealed record LinkTraffic(string Link, string CampaignId, long Transfers, long Bytes, TimeSpan Busy);
