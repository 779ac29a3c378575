namespace Swarm.Agent.Fabric;

/// <summary>A file found by a directory walk.</summary>
/// <param name="Path">Its real, absolute path.</param>
/// <param name="Below">Its path relative to the start; empty if the start is the file itself.</param>
/// <param name="Facts">Its status.</param>
internal readonly record struct FoundFile(string Path, string Below, FileFacts Facts);
