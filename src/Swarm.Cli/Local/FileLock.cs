using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Cli.Local;

/// <summary>
/// An advisory lock on a file (flock). The kernel releases it when the process ends, however it ends.
/// </summary>
/// <remarks>
/// The locks of <see cref="FileStream"/> do not serve: an environment variable turns them off, and they are skipped
/// silently on some file systems.
/// </remarks>
internal sealed partial class FileLock : IDisposable
{
    private const int ReadWrite = 0x2;
    private const int Create = 0x40;
    private const int CloseOnExec = 0x80000;
    private const int OwnerReadWrite = 0x180;

    private const int Shared = 1;
    private const int Exclusive = 2;
    private const int NonBlocking = 4;
    private const int Unlock = 8;
    private const int Interrupted = 4;
    private const int WouldBlock = 11;

    private readonly SafeFileHandle _file;

    private FileLock(SafeFileHandle file) => _file = file;

    /// <summary>Takes a shared lock; null while an exclusive one is held.</summary>
    /// <exception cref="HostConfigurationException">The file cannot be opened or locked.</exception>
    internal static FileLock? TryShared(string path) => Try(path, Shared | NonBlocking);

    /// <summary>Takes an exclusive lock; null while any lock is held.</summary>
    /// <exception cref="HostConfigurationException">The file cannot be opened or locked.</exception>
    internal static FileLock? TryExclusive(string path) => Try(path, Exclusive | NonBlocking);

    /// <summary>Blocks until no exclusive lock is held.</summary>
    /// <exception cref="HostConfigurationException">The file cannot be opened or locked.</exception>
    internal static void WaitForRelease(string path) => Try(path, Shared)?.Dispose();

    /// <summary>Releases the lock.</summary>
    public void Dispose()
    {
        if (!_file.IsClosed)
        {
            // Closing alone would leave the lock to a child that was forked and has not called exec yet.
            _ = Lock(Descriptor(_file), Unlock);
            _file.Dispose();
        }
    }

    private static FileLock? Try(string path, int kind)
    {
        int descriptor = Open(path, ReadWrite | Create | CloseOnExec, OwnerReadWrite);
        if (descriptor < 0)
        {
            throw Unusable(path, Marshal.GetLastPInvokeError());
        }

        SafeFileHandle file = new(descriptor, ownsHandle: true);
        int error;
        do
        {
            if (Lock(descriptor, kind) == 0)
            {
                return new FileLock(file);
            }

            error = Marshal.GetLastPInvokeError();
        }
        while (error == Interrupted);

        file.Dispose();
        return error == WouldBlock ? null : throw Unusable(path, error);
    }

    private static int Descriptor(SafeFileHandle file) => file.DangerousGetHandle().ToInt32();

    private static HostConfigurationException Unusable(string path, int error) => new(
        $"'{path}' cannot be locked: {new Win32Exception(error).Message}. Set XDG_STATE_HOME to a writable folder on "
        + "a local disk; for a submit directory, choose one with --dir.");

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(int descriptor, int operation);
}
