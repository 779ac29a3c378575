using Microsoft.Extensions.Logging;
using Swarm.Agent.Ports;
using Swarm.Core.Membership;

namespace Swarm.Agent.Fabric;

/// <summary>The data plane's dependencies.</summary>
/// <param name="Pool">Stores the files bundled with campaigns.</param>
/// <param name="Peers">Reads content from other agents.</param>
/// <param name="Mailbox">Delivers requests, replies and measurements to the core.</param>
/// <param name="Time">The clock.</param>
/// <param name="Logger">The logger.</param>
internal sealed record FabricPorts(
    IJobPool Pool, IBlobSource Peers, AgentMailbox Mailbox, TimeProvider Time, ILogger Logger)
{
    /// <summary>The movers for external locations.</summary>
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
