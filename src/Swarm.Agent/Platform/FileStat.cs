namespace Swarm.Agent.Platform;

/// <summary>A file's status, sufficient to detect later changes.</summary>
/// <param name="Mode">The file type and permissions.</param>
/// <param name="Links">The number of hard links.</param>
/// <param name="Inode">The inode number.</param>
/// <param name="SizeBytes">The length.</param>
/// <param name="WrittenNanos">The modification time, in nanoseconds since 1970.</param>
/// <param name="ChangedNanos">The status change time, in nanoseconds since 1970.</param>
internal readonly record struct FileStat(
    ushort Mode, uint Links, ulong Inode, long SizeBytes, long WrittenNanos, long ChangedNanos)
{
    /// <summary><c>r--r--r--</c></summary>
    internal const ushort ReadOnly = 0x124;

    /// <summary><c>r-xr-xr-x</c></summary>
    internal const ushort Runnable = 0x16d;

    /// <summary><c>r--------</c></summary>
    internal const ushort OwnerReads = 0x100;

    /// <summary><c>-w-------</c></summary>
    internal const ushort OwnerWrites = 0x80;

    /// <summary><c>rwx------</c></summary>
    internal const ushort PrivateFolder = 0x1c0;

    /// <summary>The mode of a new directory before the umask: <c>rwxrwxrwx</c>.</summary>
    internal const ushort DefaultFolder = 0x1ff;

    private const int KindMask = 0xf000;
    private const int PermissionMask = 0xfff;
    private const int AnyExecute = 0x49;

    /// <summary>Whether it is a regular file.</summary>
    internal bool IsFile => (Mode & KindMask) == 0x8000;

    /// <summary>Whether it is a folder.</summary>
    internal bool IsFolder => (Mode & KindMask) == 0x4000;

    /// <summary>Whether it is a symbolic link.</summary>
    internal bool IsLink => (Mode & KindMask) == 0xa000;

    /// <summary>Whether its owner may execute it.</summary>
    internal bool IsExecutable => (Mode & 0x40) != 0;

    /// <summary>Its mode without the file type.</summary>
    internal ushort Permissions => (ushort)(Mode & PermissionMask);

    /// <summary>Its permissions with all execute bits added.</summary>
    internal ushort ExecutableMode => (ushort)((Mode & PermissionMask) | AnyExecute);

    /// <summary>Whether any write bit is set.</summary>
    internal bool IsWritable => (Mode & 0x92) != 0;

    /// <summary>Whether its owner has all the permissions that another mode gives.</summary>
    internal bool Grants(ushort mode) => (mode & PrivateFolder & ~Mode) == 0;
}
