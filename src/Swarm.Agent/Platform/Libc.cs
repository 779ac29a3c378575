using System.Runtime.InteropServices;

namespace Swarm.Agent.Platform;

/// <summary>C library calls that .NET does not offer. Requires 64-bit Linux with glibc 2.28 or newer.</summary>
internal static class Libc
{
    internal const int ReadOnly = 0;
    internal const int CloseOnExec = 0x80000;
    internal const int PathOnly = 0x200000;
    internal const int NonBlocking = 0x800;
    internal const int NoEntry = 2;
    internal const int NoSuchProcess = 3;
    internal const int Interrupted = 4;
    internal const int TooBig = 7;
    internal const int NoExec = 8;
    internal const int TryAgain = 11;
    internal const int TextBusy = 26;
    internal const int NoMemory = 12;
    internal const int AccessDenied = 13;
    internal const int ExecuteAccess = 1;
    internal const int WriteAccess = 2;
    internal const int MayRead = 1;
    internal const int MayWrite = 2;
    internal const int MayExecute = 4;
    internal const int PrivateMemory = 0x22;
    internal const int FileSizeLimit = 1;
    internal const int SetChildSubreaper = 36;
    internal const int DoNotWait = 1;
    internal const int SignalHangUp = 1;
    internal const int SignalKill = 9;
    internal const int SignalTerminate = 15;
    internal const int SignalContinue = 18;
    internal const int SignalStop = 19;

    private const long PidFdOpenNumber = 434;
    private const int GetDescriptorFlags = 1;
    internal const int SetFlags = 4;

    /// <summary>Creates a close-on-exec pipe with a non-blocking read end.</summary>
    internal static (int Read, int Write) OpenPipe()
    {
        int[] ends = new int[2];
        if (Pipe2(ends, CloseOnExec) != 0)
        {
            throw Failure("pipe2");
        }

        _ = Fcntl(ends[0], SetFlags, NonBlocking);
        return (ends[0], ends[1]);
    }

    /// <summary>Opens a pidfd, which becomes readable when the process exits; -1 on failure.</summary>
    internal static int OpenProcess(int pid) => (int)Syscall(PidFdOpenNumber, pid, 0);

    /// <summary>Whether a descriptor is open, and stays so in a new program.</summary>
    internal static bool IsInherited(int descriptor) => Fcntl(descriptor, GetDescriptorFlags, 0) == 0;

    /// <summary>Whether this version of the library has a function.</summary>
    internal static bool Has(string function) =>
        NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), function, out _);

    /// <summary>Signals a process group; false if it has no members.</summary>
    internal static bool SignalGroup(int group, int signal) =>
        Kill(-group, signal) == 0 || Marshal.GetLastPInvokeError() != NoSuchProcess;

    /// <summary>
    /// Flushes a file to disk. Unlike <see cref="FileStream.Flush(bool)"/>, it reports fsync failures.
    /// </summary>
    /// <exception cref="IOException">The flush failed.</exception>
    internal static void FlushToDisk(FileStream file)
    {
        file.Flush();
        while (Sync((int)file.SafeFileHandle.DangerousGetHandle()) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted)
            {
                throw Failure("fsync");
            }
        }
    }

    /// <summary>The error of the last call as an exception.</summary>
    internal static IOException Failure(string call)
    {
        int error = Marshal.GetLastPInvokeError();
        return new IOException($"{call}: {Marshal.GetPInvokeErrorMessage(error)} (errno {error})", error);
    }

    /// <summary>The message of the last call's errno.</summary>
    internal static string LastError() => Marshal.GetLastPInvokeErrorMessage();

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    internal static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "geteuid")]
    internal static extern uint UserId();

    [DllImport("libc", EntryPoint = "close")]
    internal static extern int Close(int descriptor);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    internal static extern int Control(int descriptor, nuint request, ref long argument);

    [DllImport("libc", EntryPoint = "fstatfs", SetLastError = true)]
    internal static extern int FileSystemOf(int descriptor, [Out] long[] statfs);

    [DllImport("libc", EntryPoint = "statfs")]
    internal static extern int FileSystemOf([MarshalAs(UnmanagedType.LPUTF8Str)] string path, [Out] long[] statfs);

    [DllImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    internal static extern int SyncFileSystem(int descriptor);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    internal static extern int Sync(int descriptor);

    [DllImport("libc", EntryPoint = "read", SetLastError = true)]
    internal static extern nint Read(int descriptor, byte[] buffer, nint count);

    [DllImport("libc", EntryPoint = "write", SetLastError = true)]
    internal static extern nint Write(int descriptor, ref ulong value, nint count);

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    internal static extern int Kill(int pid, int signal);

    [DllImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    internal static extern int WaitPid(int pid, out int status, int options);

    [DllImport("libc", EntryPoint = "wait4", SetLastError = true)]
    internal static extern int WaitPid(int pid, out int status, int options, long[] usage);

    [DllImport("libc", EntryPoint = "waitid", SetLastError = true)]
    internal static extern int WaitId(int kind, int id, byte[] information, int options);

    [DllImport("libc", EntryPoint = "unshare")]
    internal static extern int Unshare(int flags);

    [DllImport("libc", EntryPoint = "chdir", SetLastError = true)]
    internal static extern int ChangeFolder([MarshalAs(UnmanagedType.LPUTF8Str)] string path);

    [DllImport("libc", EntryPoint = "getrusage", SetLastError = true)]
    internal static extern int GetUsage(int who, long[] usage);

    [DllImport("libc", EntryPoint = "prctl", SetLastError = true)]
    internal static extern int ProcessControl(int option, nuint first, nuint second, nuint third, nuint fourth);

    [DllImport("libc", EntryPoint = "prlimit", SetLastError = true)]
    internal static extern int LimitProcess(int pid, int resource, ulong[] limit, nint old);

    [DllImport("libc", EntryPoint = "sched_getaffinity", SetLastError = true)]
    internal static extern int GetAffinity(int thread, nint sizeBytes, byte[] set);

    [DllImport("libc", EntryPoint = "sched_setaffinity", SetLastError = true)]
    internal static extern int SetAffinity(int thread, nint sizeBytes, byte[] set);

    [DllImport("libc", EntryPoint = "mmap", SetLastError = true)]
    internal static extern nint Map(nint address, nint sizeBytes, int rights, int kind, int descriptor, nint offset);

    [DllImport("libc", EntryPoint = "mprotect", SetLastError = true)]
    internal static extern int Protect(nint address, nint sizeBytes, int rights);

    [DllImport("libc", EntryPoint = "access", SetLastError = true)]
    internal static extern int Access([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int mode);

    [DllImport("libc", EntryPoint = "inotify_init1")]
    internal static extern int NotifyInit(int flags);

    [DllImport("libc", EntryPoint = "inotify_add_watch")]
    internal static extern int NotifyAdd(int instance, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint events);

    [DllImport("libc", EntryPoint = "inotify_rm_watch")]
    internal static extern int NotifyRemove(int instance, int watch);

    [DllImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    internal static extern int EventFd(uint value, int flags);

    [DllImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    internal static extern int EpollCreate(int flags);

    [DllImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    internal static extern int EpollControl(int epoll, int operation, int descriptor, byte[]? change);

    [DllImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    internal static extern int EpollWait(int epoll, byte[] events, int maxEvents, int timeoutMs);

    [DllImport("libc", EntryPoint = "posix_spawn")]
    internal static extern int Spawn(
        out int pid, nint path, nint fileActions, nint attributes, nint arguments, nint environment);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    internal static extern int ActionsInit(nint actions);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    internal static extern int ActionsDestroy(nint actions);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_addopen")]
    internal static extern int ActionsOpen(
        nint actions, int descriptor, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mode);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    internal static extern int ActionsDuplicate(nint actions, int descriptor, int target);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_addclose")]
    internal static extern int ActionsClose(nint actions, int descriptor);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_addchdir_np")]
    internal static extern int ActionsChangeFolder(nint actions, [MarshalAs(UnmanagedType.LPUTF8Str)] string path);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_addclosefrom_np")]
    internal static extern int ActionsCloseFrom(nint actions, int descriptor);

    [DllImport("libc", EntryPoint = "posix_spawnattr_init")]
    internal static extern int AttributesInit(nint attributes);

    [DllImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    internal static extern int AttributesDestroy(nint attributes);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    internal static extern int AttributesSetFlags(nint attributes, short flags);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setsigmask")]
    internal static extern int AttributesSetMask(nint attributes, byte[] signals);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    internal static extern int AttributesSetDefault(nint attributes, byte[] signals);

    [DllImport("libc", EntryPoint = "malloc_trim")]
    internal static extern int MallocTrim(nuint pad);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    internal static extern int Fcntl(int descriptor, int command, int argument);

    [DllImport("libc", EntryPoint = "pipe2", SetLastError = true)]
    private static extern int Pipe2(int[] ends, int flags);

    [DllImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static extern nint Syscall(long number, nint first, nint second);
}
