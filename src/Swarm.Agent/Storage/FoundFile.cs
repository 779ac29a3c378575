using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage;

/// <summary>A file found by a directory walk.</summary>
/// <param name="Path">Its real, absolute path.</param>
/// <param name="RelativePath">Its path relative to the start; empty if the start is the file itself.</param>
/// <param name="Stat">Its status.</param>
internal readonly record struct FoundFile(string Path, string RelativePath, FileStat Stat);
