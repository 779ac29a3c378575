using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>Reads a file that a running program may write, lock or replace at any time.</summary>
internal static class LiveFile
{
    private const int NoWait = 8;

    /// <summary>
    /// Opens the regular file at a real path. Unlike .NET it takes no lock, which would make the program's own fail.
    /// </summary>
    /// <exception cref="IOException">It cannot be read, or the path now leads to something else.</exception>
    internal static SafeFileHandle Open(string realPath)
    {
        // Opening a device can have an effect, so the file is identified first.
        using SafeFileHandle found = Open(realPath, Libc.PathOnly, realPath);
        string link = $"/proc/self/fd/{found.DangerousGetHandle()}";
        if (FileCalls.RealPath(link) != realPath || FileCalls.Stat(link, follow: true) is not { IsFile: true })
        {
            throw new IOException($"'{Printable.Of(realPath)}' was replaced while it was read");
        }

        // The call must not wait for a lease. The flag then goes, because with it .NET ignores the offset of a read.
        SafeFileHandle file = Open(link, Libc.ReadOnly | Libc.NonBlocking, realPath);
        _ = Libc.Fcntl((int)file.DangerousGetHandle(), Libc.SetFlags, 0);
        return file;
    }

    /// <summary>Fills a buffer, unless the file is too short or its file system would have to read the disk.</summary>
    internal static bool TryReadCached(SafeFileHandle file, byte[] buffer, int count, long offset)
    {
        GCHandle pinned = GCHandle.Alloc(buffer, GCHandleType.Pinned);
        try
        {
            // Some file systems, such as tmpfs, do not support the flag.
            nint read = ReadVector(file, [pinned.AddrOfPinnedObject(), count], 1, offset, NoWait);
            return count == (read >= 0 || Marshal.GetLastPInvokeError() == Libc.TryAgain
                ? read : RandomAccess.Read(file, buffer.AsSpan(0, count), offset));
        }
        finally
        {
            pinned.Free();
        }
    }

    private static SafeFileHandle Open(string path, int flags, string shownAs) =>
        Libc.Open(path, flags | Libc.CloseOnExec) is >= 0 and var descriptor
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException($"'{Printable.Of(shownAs)}' cannot be read: {Libc.LastError()}");

    [DllImport("libc", EntryPoint = "preadv2", SetLastError = true)]
    private static extern nint ReadVector(SafeFileHandle file, nint[] vectors, int count, long offset, int flags);
}
