using Swarm.Agent.Platform;

namespace Swarm.Agent.Triggers;

/// <summary>Finds the files that a process has open or mapped for writing, as far as this user may see.</summary>
internal static class OpenWriters
{
    /// <summary>The real paths of such files below a real path.</summary>
    internal static HashSet<string> Below(string folder)
    {
        HashSet<string> open = new(StringComparer.Ordinal);
        foreach (string process in Directory.EnumerateDirectories("/proc").Where(path => char.IsAsciiDigit(path[^1])))
        {
            try
            {
                open.UnionWith(
                    OpenIn(process).Concat(MappedIn(process)).Where(path => RefPath.IsWithin(path, folder)));
            }
            catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
            {
                // The process has ended, or belongs to another user.
            }
        }

        return open;
    }

    // The link of a descriptor has the write bit if the descriptor may write.
    private static IEnumerable<string> OpenIn(string process) => Directory.GetFileSystemEntries($"{process}/fd")
        .Where(descriptor => FileCalls.Stat(descriptor, follow: false) is { IsWritable: true })
        .Select(descriptor => new FileInfo(descriptor).LinkTarget).OfType<string>();

    // A shared mapping outlives its descriptor. A line is "ADDRESSES rw-s OFFSET DEVICE INODE PATH".
    private static IEnumerable<string> MappedIn(string process) => File.ReadLines($"{process}/maps")
        .Where(line => line.AsSpan(line.IndexOf(' ') + 1) is [_, 'w', _, 's', ..] && line.Contains('/'))
        .Select(line => line[line.IndexOf('/')..]);
}
