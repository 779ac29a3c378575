namespace Swarm.Agent.Storage.Workspaces;

/// <summary>The working and published paths of a declared output.</summary>
/// <param name="Ref">The declaration.</param>
/// <param name="WorkPath">Its absolute path in the workspace.</param>
/// <param name="PublishedPath">Its path below the agent's root once the result is accepted.</param>
internal sealed record OutputPlace(DataRef Ref, string WorkPath, string PublishedPath);
