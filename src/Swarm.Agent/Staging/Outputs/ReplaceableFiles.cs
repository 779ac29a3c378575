using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Decides which files below the agent's root one publication may destroy (<see cref="KeptFiles"/>). It remembers its
/// answers, so that files can be hashed before the publisher takes its lock. It is not thread-safe.
/// </summary>
internal sealed class ReplaceableFiles(DiskContentStore store, FileOwners owners)
{
    private readonly Dictionary<(string Path, ulong Inode, long SizeBytes, long WrittenNanos), bool> _judged = [];

    /// <summary>Whether a path is free, or has a file as a campaign published it.</summary>
    /// <param name="target">The path below the agent's root.</param>
    /// <param name="path">Its real path.</param>
    /// <exception cref="IOException">The file or its record cannot be read.</exception>
    internal bool Contains(string target, string path)
    {
        if (FileCalls.Stat(path, follow: false) is not { IsFolder: false } file)
        {
            return true;
        }

        (string, ulong, long, long) version = (path, file.Inode, file.SizeBytes, file.WrittenNanos);
        if (!_judged.TryGetValue(version, out bool isPublished))
        {
            isPublished = _judged[version] = file.IsFile && FileCalls.MayRead(path) && IsPublished(target, path, file);
        }

        return isPublished;
    }

    // The files in a campaign's own folder have no records, but the store holds the outputs of a running campaign.
    private bool IsPublished(string target, string path, FileStat file) => RefPath.IsWithin(target, RefPath.Campaigns)
        ? store.SizeOf(FileHasher.Hash(path, file.SizeBytes)) is not null
        : owners.Find(path, file) is not null;
}
