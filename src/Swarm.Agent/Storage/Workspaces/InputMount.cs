namespace Swarm.Agent.Storage.Workspaces;

/// <summary>A read-only mount for the programs of an attempt.</summary>
/// <param name="Source">The original; the target itself if that holds links to stored content.</param>
/// <param name="Target">The input's absolute path; outside the mount an empty placeholder, or those links.</param>
internal sealed record InputMount(string Source, string Target);
