using Microsoft.Extensions.Logging;
using Swarm.Agent.Ports;
using Swarm.Core.Membership;

namespace Swarm.Agent.Fabric;

/// <summary>What the fabric needs of the rest of the agent.</summary>
/// <param name="Pool">Holds the files that campaigns carry along.</param>
/// <param name="Peers">Opens content at other agents.</param>
/// <param name="Mailbox">Takes needs, answers and measurements to the core.</param>
/// <param name="Time">The time.</param>
/// <param name="Logger">Where it says things.</param>
internal sealed record FabricPorts(
    IJobPool Pool, IBlobSource Peers, AgentMailbox Mailbox, TimeProvider Time, ILogger Logger)
{
    /// <summary>Moves files between here and places outside the swarm.</summary>
    internal MoverCatalog Movers { get; init; } = MoverCatalog.None;

    /// <summary>The swarm's active protocol version.</summary>
    internal Func<int> Protocol { get; init; } = () => ProtocolVersion.Oldest;

    /// <summary>
    /// The entries as every member can read them: before protocol 6, without empty folders and write order.
    /// </summary>
    internal IReadOnlyList<OutputFile> Readable(IReadOnlyList<OutputFile> files) =>
        Protocol() >= ProtocolVersion.CampaignControls
            ? files : [.. files.Where(file => !file.IsDirectory).Select(file => file with { WriteOrder = 0 })];
}
