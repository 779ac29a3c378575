using Swarm.Agent.Execution;
using Swarm.Agent.Fabric;
using Swarm.Agent.Identity;
using Swarm.Agent.Ports;

namespace Swarm.Agent.Control;

/// <summary>The dependencies of the control API's handlers.</summary>
internal sealed record ControlParts(
    AgentFacts Facts,
    AgentLoop Loop,
    IJobPool Pool,
    CampaignWatch Watch,
    DataFabric Fabric,
    DiskContentStore Store,
    PluginCatalog Plugins,
    ActivityLogs Logs,
    TimeProvider Time)
{
    /// <summary>Authenticates campaign owners.</summary>
    internal required OwnerBook Owners { get; init; }

    /// <summary>Verifies the signatures of orders in the log.</summary>
    internal required LogTrust LogTrust { get; init; }
}
