using Swarm.Agent.Platform;

namespace Swarm.Agent.Triggers;

/// <summary>Finds the files that a process has open for writing, as far as this user may see that.</summary>
internal static class OpenWriters
{
    /// <summary>The real paths of such files below a real path.</summary>
    internal static HashSet<string> Below(string folder)
    {
        HashSet<string> open = new(StringComparer.Ordinal);
        foreach (string process in Directory.EnumerateDirectories("/proc"))
        {
            try
            {
                string[] descriptors =
                    char.IsAsciiDigit(process[^1]) ? Directory.GetFileSystemEntries($"{process}/fd") : [];

                // The link of a descriptor has the write bit if the descriptor may write.
                open.UnionWith(
                    from descriptor in descriptors
                    where FileCalls.Stat(descriptor, follow: false) is { IsWritable: true }
                    let target = new FileInfo(descriptor).LinkTarget
                    where target is not null && RefPath.IsWithin(target, folder)
                    select target);
            }
            catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
            {
                // The process has ended, or belongs to another user.
            }
        }

        return open;
    }
}
