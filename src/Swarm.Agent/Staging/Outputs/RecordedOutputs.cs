using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>The manifest of an attempt's stored outputs, and those of them that it has to publish.</summary>
internal sealed record RecordedOutputs(OutputManifest Manifest, IReadOnlyList<PublishItem> Items)
{
    internal static RecordedOutputs None { get; } = new(OutputManifest.Empty, []);
}
