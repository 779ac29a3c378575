using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>An input that is a hard link to a shared copy or to stored content.</summary>
/// <param name="Name">Its path from the working directory.</param>
/// <param name="Mode">Its permissions before any reader could change them.</param>
internal sealed record SharedInput(string Name, Digest Digest, ulong Inode, ushort Mode)
{
    private int _earlierChanges;

    /// <summary>The copy that it links to; null for stored content, and after a restart.</summary>
    internal SharedCopies.Copy? Copy { get; init; }

    /// <summary>Its modification time when it was linked.</summary>
    internal long WrittenNanos { get; init; }

    /// <summary>Reports the writes on this host; may be null.</summary>
    internal WriteWatch? Watch { get; private set; }

    /// <summary>Whether it is known to have been written, even if that was undone.</summary>
    internal bool WasModified => Watch?.Changes > _earlierChanges;

    /// <summary>Whether it has got another time, or lost a permission, which other readers may have seen.</summary>
    internal bool WasDisturbed(string path) => Copy is { WasConcurrent: true }
        && FileCalls.Stat(path, follow: false) is { } now && now.Inode == Inode
        && (now.WrittenNanos != WrittenNanos || !now.Grants(Mode));

    internal void BeginWatch(string path)
    {
        if (WriteWatch.TryBegin(path) is { } watch)
        {
            (_earlierChanges, Watch) = (watch.Changes, watch);
        }
    }
}
