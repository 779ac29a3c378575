using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Sdk.Wire;

/// <summary>Flushes the files that are written to a folder after its creation, with one call of syncfs(2).</summary>
internal sealed class BatchSync : IDisposable
{
    private const int CloseOnExec = 0x80000;
    private const int StatfsLongs = 32;

    // ext4, XFS and btrfs. On FUSE and some network file systems, syncfs does less than a sync of each file.
    private static readonly long[] s_fileSystems = [0xEF53, 0x58465342, 0x9123683E];

    // Earlier kernels do not report all failed writes from syncfs.
    private static readonly bool s_isSupported =
        OperatingSystem.IsLinux() && Environment.Is64BitProcess && Environment.OSVersion.Version >= new Version(5, 17);

    private readonly SafeFileHandle _handle;
    private readonly string _folder;

    private BatchSync(SafeFileHandle handle, string folder) => (_handle, _folder) = (handle, folder);

    /// <summary>Begins a batch; null if each file must be synced by itself.</summary>
    internal static BatchSync? TryBegin(string folder)
    {
        int descriptor = s_isSupported ? Open(folder, CloseOnExec) : -1;
        if (descriptor < 0)
        {
            return null;
        }

        SafeFileHandle handle = new(descriptor, ownsHandle: true);
        long[] status = new long[StatfsLongs];
        if (FileSystemOf(handle, status) == 0 && s_fileSystems.Contains(status[0]))
        {
            return new BatchSync(handle, folder);
        }

        handle.Dispose();
        return null;
    }

    /// <summary>Waits until the files are on disk.</summary>
    /// <exception cref="IOException">A write has failed since the batch began.</exception>
    internal void Flush()
    {
        if (SyncFileSystem(_handle) != 0)
        {
            int error = Marshal.GetLastPInvokeError();
            throw new IOException($"{Marshal.GetPInvokeErrorMessage(error)}: '{_folder}'", error);
        }
    }

    public void Dispose() => _handle.Dispose();

    [DllImport("libc", EntryPoint = "open")]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "fstatfs")]
    private static extern int FileSystemOf(SafeFileHandle file, [Out] long[] status);

    [DllImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static extern int SyncFileSystem(SafeFileHandle file);
}
