using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>Undoes what readers do to the mode of a file that they share.</summary>
internal sealed class SharedModes
{
    private readonly Dictionary<ulong, (ushort Mode, int Readers)> _files = [];

    /// <returns>The mode that the first of its current readers found.</returns>
    internal ushort AddReader(ulong inode, ushort mode)
    {
        lock (_files)
        {
            (mode, int readers) = _files.GetValueOrDefault(inode, (mode, 0));
            _files[inode] = (mode, readers + 1);
            return mode;
        }
    }

    /// <summary>Restores the mode after the last reader, because the others may rely on a <c>chmod +x</c>.</summary>
    /// <param name="path">A path to the file; null to leave it as it is.</param>
    internal void RemoveReader(ulong inode, string? path)
    {
        lock (_files)
        {
            _files.Remove(inode, out (ushort Mode, int Readers) file);
            if (file.Readers > 1)
            {
                _files[inode] = (file.Mode, file.Readers - 1);
            }
            else if (path is not null && FileCalls.Stat(path, follow: true) is { } facts && facts.Inode == inode
                && facts.Permissions != file.Mode)
            {
                // Other users regain nothing: the owner may have made the result private meanwhile.
                FileCalls.TrySetMode(path, (ushort)(file.Mode & (facts.Permissions | FileStat.PrivateFolder)));
            }
        }
    }
}
