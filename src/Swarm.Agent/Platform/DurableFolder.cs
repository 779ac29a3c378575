namespace Swarm.Agent.Platform;

/// <summary>
/// Makes writes to a directory durable by setting the inherited synchronous attribute (<c>chattr +S</c>), and verifies
/// it.
/// </summary>
/// <remarks>
/// nats-server before 2.10 acknowledges a message before it is on disk and has no option to change that. With the
/// attribute, the kernel blocks until data and directory entries are on disk. Only the ext family is trusted, because
/// only it has passed the power-cut test.
/// </remarks>
internal static class DurableFolder
{
    private const long Ext = 0xEF53;
    private const long Tmpfs = 0x01021994;
    private const long Ramfs = 0x858458F6;

    private static readonly long[] Memory = [Tmpfs, Ramfs];
    private static readonly Dictionary<long, string> Known = new()
    {
        [Tmpfs] = "tmpfs, which is memory",
        [Ramfs] = "ramfs, which is memory",
        [0x6969] = "NFS",
        [0xFF534D42] = "CIFS",
        [0x517B] = "SMB",
        [0x65735546] = "FUSE",
        [0x0BD00BD0] = "Lustre",
        [0x47504653] = "GPFS",
        [0x19830326] = "BeeGFS",
        [0x00C36400] = "Ceph",
        [0x794C7630] = "overlayfs",
        [0x58465342] = "XFS",
        [0x9123683E] = "btrfs",
        [0x2FC12FC1] = "ZFS",
    };

    /// <summary>Sets the attribute recursively and reads it back.</summary>
    /// <returns>Null on success, otherwise the reason for the failure.</returns>
    internal static string? Prove(string folder)
    {
        try
        {
            using OpenInode root = new(folder);
            if (GetUnsupportedReason(root.FileSystem()) is { } reason)
            {
                return $"{folder} is on {reason}";
            }

            MakeSynchronous(folder);
            root.SyncFileSystem();
            return root.IsSynchronous && IsInherited(folder)
                ? null
                : $"the synchronous attribute does not persist on {folder}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    /// <summary>Whether the attribute is set on a file or folder.</summary>
    internal static bool IsSynchronous(string path)
    {
        using OpenInode inode = new(path);
        return inode.IsSynchronous;
    }

    /// <summary>The reason why even synced writes to this directory are volatile; null if they are not.</summary>
    internal static string? GetVolatileReason(string folder)
    {
        try
        {
            using OpenInode root = new(folder);
            long fileSystem = root.FileSystem();
            return Memory.Contains(fileSystem) ? $"{folder} is on {Known[fileSystem]}" : null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }

    /// <summary>The reason why durability cannot be proven on a file system type; null if it can.</summary>
    internal static string? GetUnsupportedReason(long fileSystem) =>
        fileSystem == Ext
            ? null
            : Known.GetValueOrDefault(fileSystem, $"a file system of type 0x{fileSystem:X}")
                + ", where the synchronous attribute does not guarantee durability";

    private static void MakeSynchronous(string folder)
    {
        EnumerationOptions everything = new()
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        Set(folder);
        foreach (string path in Directory.EnumerateFileSystemEntries(folder, "*", everything))
        {
            Set(path);
        }
    }

    // A running server may delete a file after it was listed; ignore that.
    private static void Set(string path)
    {
        try
        {
            using OpenInode inode = new(path);
            if (!inode.IsSynchronous)
            {
                inode.MakeSynchronous();
            }
        }
        catch (IOException) when (!Path.Exists(path))
        {
        }
    }

    private static bool IsInherited(string folder)
    {
        string probeFolder = Path.Combine(folder, $".probe-{Environment.ProcessId}");
        Directory.CreateDirectory(probeFolder);
        try
        {
            string probe = Path.Combine(probeFolder, "file");
            File.WriteAllBytes(probe, [1]);
            return IsSynchronous(probeFolder) && IsSynchronous(probe);
        }
        finally
        {
            Directory.Delete(probeFolder, recursive: true);
        }
    }
}
