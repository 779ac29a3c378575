using Swarm.Core.Primitives;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>Restricts manifests to what every member of the swarm can read.</summary>
/// <param name="activeProtocol">Returns the swarm's active protocol version.</param>
internal sealed class ManifestFormat(Func<int> activeProtocol)
{
    /// <summary>Whether the active protocol lets work wait for an outage to end.</summary>
    internal bool HasWaits => activeProtocol() >= ProtocolVersion.Waits;

    /// <summary>Before protocol 6, drops the empty folders and the write order.</summary>
    internal IReadOnlyList<OutputFile> ForActiveProtocol(IReadOnlyList<OutputFile> files) =>
        activeProtocol() >= ProtocolVersion.CampaignControls
            ? files : [.. files.Where(file => !file.IsDirectory).Select(file => file with { WriteOrder = 0 })];
}
