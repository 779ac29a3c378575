using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Moves the privacy of a workspace's folders to their files, because the store keeps no modes of folders. It is not
/// thread-safe.
/// </summary>
/// <param name="root">The workspace. Its own mode is the agent's choice, and does not count.</param>
internal sealed class FolderModes(string root)
{
    private readonly Dictionary<string, int> _masks = new(StringComparer.Ordinal) { [root] = 0 };

    private string RealRoot => field ??= FileCalls.RealPath(root) ?? root;

    /// <summary>A file's status without the read permissions that a folder above it denies.</summary>
    internal FileStat Restrict(string path, FileStat facts) =>
        facts with { Mode = (ushort)(facts.Mode & ~MaskOf(Path.GetDirectoryName(path)!)) };

    private int MaskOf(string folder)
    {
        if (_masks.TryGetValue(folder, out int mask))
        {
            return mask;
        }

        if (RefPath.IsWithin(folder, root) || (folder != RealRoot && RefPath.IsWithin(folder, RealRoot)))
        {
            // A reader must be able to list the folder and to enter it.
            int mode = FileCalls.Stat(folder, follow: true)?.Mode ?? 0;
            mask = ContentModes.MaskOf(mode & (mode << 2)) | MaskOf(Path.GetDirectoryName(folder)!);
        }

        return _masks[folder] = mask;
    }
}
