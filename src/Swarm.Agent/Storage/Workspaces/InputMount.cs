using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Workspaces;

/// <summary>A read-only mount for the programs of an attempt.</summary>
/// <param name="Source">The original; the target itself if that holds links to stored content.</param>
/// <param name="Target">The input's absolute path; outside the mount an empty placeholder, or those links.</param>
internal sealed record InputMount(string Source, string Target)
{
    // No program gives a file this time, so a file that reuses the inode of a placeholder is not taken for it.
    private const long PlaceholderNanos = 7 * FileClock.SecondNanos;

    internal ulong? PlaceholderInode { get; init; }

    /// <summary>Creates the placeholder for an original.</summary>
    internal static InputMount OverPlaceholder(string source, string target)
    {
        if (Directory.Exists(source))
        {
            Directory.CreateDirectory(target);
        }
        else
        {
            File.WriteAllBytes(target, []);
        }

        FileCalls.TrySetWriteTime(target, PlaceholderNanos);
        return new InputMount(source, target) { PlaceholderInode = FileCalls.Stat(target, follow: false)?.Inode };
    }

    /// <summary>Whether a file or folder is its placeholder, whose parent a program may have renamed.</summary>
    internal bool HasPlaceholder(FileStat facts) =>
        facts.WrittenNanos == PlaceholderNanos && facts.Inode == PlaceholderInode;
}
