using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>File system calls that .NET does not offer.</summary>
internal static class FileCalls
{
    private const int Exists = 17;
    private const int WriteAccess = 2;
    private const int ReadAccess = 4;
    private const int NoFollow = 0x100;
    private const uint NoReplace = 1;
    private const int CurrentFolder = -100;
    private const uint BasicFields = 0x7ff;
    private const uint BirthField = 0x800;
    private const int StatusSizeBytes = 256;
    private const long UtimeOmit = (1 << 30) - 2;
    private const long UtimeNow = (1 << 30) - 1;
    private const nuint CloneRequest = 0x40049409;

    /// <summary>The status of a path; null if it does not exist.</summary>
    internal static FileStat? Stat(string path, bool follow)
    {
        Span<byte> status = stackalloc byte[StatusSizeBytes];
        if (StatX(CurrentFolder, path, follow ? 0 : NoFollow, BasicFields, ref status[0]) != 0)
        {
            return null;
        }

        return new FileStat(
            BinaryPrimitives.ReadUInt16LittleEndian(status[28..]),
            BinaryPrimitives.ReadUInt32LittleEndian(status[16..]),
            BinaryPrimitives.ReadUInt64LittleEndian(status[32..]),
            BinaryPrimitives.ReadInt64LittleEndian(status[40..]),
            Nanoseconds(status[112..]),
            Nanoseconds(status[96..]));
    }

    /// <summary>The number of the device that holds a path; null if it does not exist.</summary>
    internal static ulong? DeviceOf(string path)
    {
        Span<byte> status = stackalloc byte[StatusSizeBytes];
        return StatX(CurrentFolder, path, 0, BasicFields, ref status[0]) == 0
            ? BinaryPrimitives.ReadUInt64LittleEndian(status[136..]) : null;
    }

    /// <summary>Gives an open file the owner and group of a path, if that exists and has another owner.</summary>
    /// <exception cref="IOException">That is not permitted.</exception>
    internal static void CopyOwner(string path, FileStream file)
    {
        if (OwnerOf(path) is { } owner && owner.User != OwnerOf(file.Name)?.User
            && ChangeOwner(file.SafeFileHandle, owner.User, owner.Group) != 0)
        {
            throw new IOException($"it cannot keep its owner: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>The user and group ids of a path; null if it does not exist.</summary>
    internal static (uint User, uint Group)? OwnerOf(string path)
    {
        byte[] status = new byte[StatusSizeBytes];
        return StatX(CurrentFolder, path, NoFollow, BasicFields, ref status[0]) != 0 ? null : (
            BinaryPrimitives.ReadUInt32LittleEndian(status.AsSpan(20)),
            BinaryPrimitives.ReadUInt32LittleEndian(status.AsSpan(24)));
    }

    /// <summary>When a file was created, in nanoseconds since 1970; null if its file system does not say.</summary>
    internal static long? BirthOf(string path)
    {
        Span<byte> status = stackalloc byte[StatusSizeBytes];
        return StatX(CurrentFolder, path, NoFollow, BirthField, ref status[0]) == 0
            && (BinaryPrimitives.ReadUInt32LittleEndian(status) & BirthField) != 0 ? Nanoseconds(status[80..]) : null;
    }

    /// <summary>The path with all links resolved; null if it does not exist.</summary>
    internal static string? RealPath(string path)
    {
        // The kernel resolves it in one call, where realpath makes one for each part.
        int found = Libc.Open(path, Libc.PathOnly | Libc.CloseOnExec);
        if (found >= 0)
        {
            string? real = new FileInfo($"/proc/self/fd/{found}").LinkTarget;
            _ = Libc.Close(found);
            if (real is ['/', ..] && !real.EndsWith(" (deleted)", StringComparison.Ordinal))
            {
                return real;
            }
        }

        nint resolved = RealPath(path, 0);
        string? text = Marshal.PtrToStringUTF8(resolved);
        Free(resolved);
        return text;
    }

    /// <summary>Creates a hard link; false on failure, for example across file systems.</summary>
    internal static bool TryLink(string existing, string newPath) => Link(existing, newPath) == 0;

    /// <summary>
    /// Renames without replacing; false if the target exists or the file system cannot do this atomically.
    /// </summary>
    internal static bool TryRename(string old, string newPath) =>
        Rename(CurrentFolder, old, CurrentFolder, newPath, NoReplace) == 0;

    /// <summary>Creates a reflink; false if the file system cannot.</summary>
    internal static bool TryClone(SafeFileHandle source, SafeFileHandle target) =>
        CloneFile(target, CloneRequest, source) == 0;

    /// <summary>Creates one directory; false if the path already exists.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    internal static bool TryMakeFolder(string path)
    {
        if (MakeFolder(path, FileStat.DefaultFolder) == 0)
        {
            return true;
        }

        int error = Marshal.GetLastPInvokeError();
        return error == Exists
            ? false
            : throw new IOException($"mkdir '{path}': {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    /// <summary>Removes one folder; false when it is not empty.</summary>
    internal static bool TryRemoveEmpty(string path) => RemoveFolder(path) == 0;

    /// <summary>Removes a file; false if it does not exist or cannot be removed.</summary>
    internal static bool TryDelete(string path) => Unlink(path) == 0;

    /// <summary>The same for a name in an open folder, which spares the lookup of the folder's path.</summary>
    internal static bool TryDelete(int folder, string name) => Unlink(folder, name, 0) == 0;

    /// <summary>Sets the permissions of a file or folder, following links.</summary>
    /// <exception cref="IOException">They cannot be set.</exception>
    internal static void SetMode(string path, ushort mode)
    {
        if (ChangeMode(path, mode) != 0)
        {
            int error = Marshal.GetLastPInvokeError();
            throw new IOException($"chmod '{path}': {Marshal.GetPInvokeErrorMessage(error)}", error);
        }
    }

    /// <summary>Removes the write permissions of a file; false when that is refused.</summary>
    internal static bool TryMakeReadOnly(string path, FileStat stat) =>
        !stat.IsWritable || ChangeMode(path, (uint)(stat.Mode & FileStat.Runnable)) == 0;

    internal static bool TrySetMode(string path, ushort mode) => ChangeMode(path, mode) == 0;

    /// <summary>Lets the owner read a file.</summary>
    internal static bool TryMakeReadable(string path, FileStat stat) =>
        (stat.Mode & FileStat.OwnerReads) != 0 || TrySetMode(path, (ushort)(stat.Permissions | FileStat.OwnerReads));

    /// <summary>Sets only the access time, because the modification time is the seal.</summary>
    internal static void SetAccessTime(string path, DateTimeOffset time)
    {
        long ticks = time.UtcTicks - DateTimeOffset.UnixEpoch.Ticks;
        long[] times =
        [
            ticks / TimeSpan.TicksPerSecond,
            ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick,
            0,
            UtimeOmit,
        ];

        // A failure only affects the eviction order.
        _ = SetTimes(CurrentFolder, path, times, NoFollow);
    }

    /// <summary>Sets a file's modification time in nanoseconds since 1970; false when that is refused.</summary>
    internal static bool TrySetWriteTime(string path, long nanos) =>
        SetTimes(CurrentFolder, path, WriteTimeOf(nanos), NoFollow) == 0;

    /// <summary>The same for an open file, which spares the lookup of its path.</summary>
    internal static bool TrySetWriteTime(int descriptor, long nanos) => SetTimes(descriptor, WriteTimeOf(nanos)) == 0;

    /// <summary>Sets a file's modification time, and its access time to now; false when that is refused.</summary>
    internal static bool TrySetWriteTimeAndTouch(string path, long nanos) =>
        SetTimes(CurrentFolder, path, WriteTimeOf(nanos, UtimeNow), NoFollow) == 0;

    /// <summary>Whether this process may write to a file.</summary>
    internal static bool MayWrite(string path) => Libc.Access(path, WriteAccess) == 0;

    /// <summary>Whether a path is on a read-only mount, where not even its owner can change it.</summary>
    internal static bool IsOnReadOnlyMount(string path)
    {
        // The place of f_flags, and ST_RDONLY; see statfs(2).
        const int Flags = 10, ReadOnly = 1;
        long[] status = new long[StatusSizeBytes / sizeof(long)];
        return Libc.FileSystemOf(path, status) == 0 && (status[Flags] & ReadOnly) != 0;
    }

    /// <summary>Whether this process may read a file.</summary>
    internal static bool MayRead(string path) => Libc.Access(path, ReadAccess) == 0;

    private static long[] WriteTimeOf(long nanos, long access = UtimeOmit) =>
        [0, access, nanos / 1_000_000_000, nanos % 1_000_000_000];

    private static long Nanoseconds(ReadOnlySpan<byte> stamp) =>
        (BinaryPrimitives.ReadInt64LittleEndian(stamp) * 1_000_000_000)
        + BinaryPrimitives.ReadUInt32LittleEndian(stamp[8..]);

    [DllImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static extern int StatX(
        int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mask, ref byte status);

    [DllImport("libc", EntryPoint = "realpath", SetLastError = true)]
    private static extern nint RealPath([MarshalAs(UnmanagedType.LPUTF8Str)] string path, nint buffer);

    [DllImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static extern int ChangeOwner(SafeHandle file, uint user, uint group);

    [DllImport("libc", EntryPoint = "free")]
    private static extern void Free(nint memory);

    [DllImport("libc", EntryPoint = "link", SetLastError = true)]
    private static extern int Link(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string existing, [MarshalAs(UnmanagedType.LPUTF8Str)] string newPath);

    [DllImport("libc", EntryPoint = "renameat2", SetLastError = true)]
    private static extern int Rename(
        int oldFolder,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string old,
        int newFolder,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string newPath,
        uint flags);

    [DllImport("libc", EntryPoint = "mkdir", SetLastError = true)]
    private static extern int MakeFolder([MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint mode);

    [DllImport("libc", EntryPoint = "rmdir", SetLastError = true)]
    private static extern int RemoveFolder([MarshalAs(UnmanagedType.LPUTF8Str)] string path);

    [DllImport("libc", EntryPoint = "unlink", SetLastError = true)]
    private static extern int Unlink([MarshalAs(UnmanagedType.LPUTF8Str)] string path);

    [DllImport("libc", EntryPoint = "unlinkat")]
    private static extern int Unlink(int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string name, int flags);

    [DllImport("libc", EntryPoint = "chmod", SetLastError = true)]
    private static extern int ChangeMode([MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint mode);

    [DllImport("libc", EntryPoint = "utimensat", SetLastError = true)]
    private static extern int SetTimes(
        int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, long[] times, int flags);

    [DllImport("libc", EntryPoint = "futimens")]
    private static extern int SetTimes(int descriptor, long[] times);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int CloneFile(SafeFileHandle target, nuint request, SafeFileHandle source);
}
