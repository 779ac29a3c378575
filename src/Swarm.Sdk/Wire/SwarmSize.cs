using System.Globalization;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>Asks how large the swarm is, or was for an earlier campaign.</summary>
internal static class SwarmSize
{
    /// <summary>The number that a campaign has recorded in its metadata; 0 for none.</summary>
    internal static async Task<long> ReadRecordedAsync(
        string campaign, string key, SwarmClient client, CancellationToken cancellationToken)
    {
        ProvenanceCampaign? record = await client
            .StreamAsync(
                (c, r, o) => c.ReadProvenance(r, o), new ProvenanceRequest { Campaign = campaign }, cancellationToken)
            .SelectMany(page => page.Records).Select(one => one.Campaign).FirstOrDefaultAsync(cancellationToken)
            .ConfigureAwait(false);
        return long.TryParse(record?.Metadata.GetValueOrDefault(key), CultureInfo.InvariantCulture, out long width)
            ? width : 0;
    }

    /// <summary>The cores of all agents and workers.</summary>
    /// <remarks>A group of workers counts with the size to which it may grow. Only its own agent knows that.</remarks>
    internal static async Task<long> CountCoresAsync(SwarmClient client, CancellationToken cancellationToken)
    {
        Views.AgentRoster members = await client.AgentsAsync(false, cancellationToken).ConfigureAwait(false);
        ListWorkersReply workers = await client.Connection
            .CallAsync((c, r, o) => c.ListWorkersAsync(r, o), new ListWorkersRequest(), cancellationToken)
            .ConfigureAwait(false);
        return (long)members.Agents.Sum(one => one.Offered.Cores) + workers.Groups.Sum(group => Math.Max(
            group.MilliCores / 1000, group.Settings is { } may ? (long)may.Cores * may.Nodes * may.Max : 0));
    }
}
