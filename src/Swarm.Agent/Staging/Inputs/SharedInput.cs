using Swarm.Agent.Platform;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>An input that is a hard link to stored content.</summary>
/// <param name="Name">Its path from the working directory.</param>
/// <param name="Mode">Its permissions before any reader could change them.</param>
internal sealed record SharedInput(string Name, Digest Digest, ulong Inode, ushort Mode)
{
    private int _earlierChanges;

    /// <summary>Holds writers back; null if none was granted.</summary>
    internal FileLease? Lease { get; init; }

    /// <summary>Completes when the lease is no longer used.</summary>
    internal Task Guard { get; set; } = Task.CompletedTask;

    /// <summary>Whether the lease may have let a writer through.</summary>
    internal bool WasOpened { get; set; }

    /// <summary>Reports the writes that no lease holds back; may be null.</summary>
    internal WriteWatch? Watch { get; private set; }

    /// <summary>Whether it is known to have been written, even if that was undone.</summary>
    internal bool WasModified => Watch?.Changes > _earlierChanges;

    internal void BeginWatch(string path)
    {
        if (Watch is null && WriteWatch.TryBegin(path) is { } watch)
        {
            (_earlierChanges, Watch) = (watch.Changes, watch);
        }
    }
}
