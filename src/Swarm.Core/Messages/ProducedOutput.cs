namespace Swarm.Core.Messages;

/// <summary>The outputs of a completed activity.</summary>
/// <param name="Holder">The agent that produced them.</param>
/// <param name="Manifest">The output manifest.</param>
public sealed record ProducedOutput(AgentId Holder, OutputManifest Manifest);
