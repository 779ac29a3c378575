using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>An input that is a hard link to stored content.</summary>
/// <param name="Name">Its path from the working directory.</param>
internal sealed record SharedInput(string Name, Digest Digest, ulong Inode)
{
    /// <summary>Holds writers back; null if none was granted.</summary>
    internal FileLease? Lease { get; init; }

    /// <summary>Completes when the lease is no longer used.</summary>
    internal Task Guard { get; init; } = Task.CompletedTask;

    /// <summary>Reports writes to a large file that has no lease; may be null.</summary>
    internal WriteWatch? Watch { get; init; }
}
