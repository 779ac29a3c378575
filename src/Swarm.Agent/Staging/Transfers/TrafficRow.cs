namespace Swarm.Agent.Staging.Transfers;

/// <summary>The traffic of one link and campaign since this agent started.</summary>
/// <param name="Link">The other agent's name, or <c>scheme://host</c> for an external location.</param>
/// <param name="Campaign">The campaign; empty for none.</param>
/// <param name="Transfers">The number of transfers.</param>
/// <param name="Bytes">The bytes transferred.</param>
/// <param name="BusyMicros">The total duration of the transfers.</param>
internal sealed record TrafficRow(string Link, string Campaign, long Transfers, long Bytes, long BusyMicros);
