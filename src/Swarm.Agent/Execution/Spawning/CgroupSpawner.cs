using System.Runtime.InteropServices;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>
/// Like <see cref="Spawner"/>, but starts the program directly inside a cgroup v2 group. x86-64 only.
/// </summary>
/// <remarks>
/// Moving a process into a cgroup takes 4 to 19 ms, during which it is unconfined; <c>clone3</c> creates it there in
/// 0.1 ms. glibc supports this only from 2.39. Until <c>execve</c> the child shares our memory, as after <c>vfork</c>,
/// so no managed code may run in it. It runs a few stackless instructions that execute a list of system calls.
/// </remarks>
internal static class CgroupSpawner
{
    private const int PageBytes = 4096;
    private const int WordsOfCall = 5;
    private const int LastSignal = 64;
    private const int SignalChild = 17;
    private const int SignalSetBytes = 8;
    private const int SetMask = 2;

    // CLONE_VM, CLONE_VFORK, CLONE_CLEAR_SIGHAND and CLONE_INTO_CGROUP.
    private const long Flags = 0x100 | 0x4000 | 0x1_0000_0000 | 0x2_0000_0000;

    private static readonly byte[] s_code =
    [
        0xb8, 0xb3, 0x01, 0x00, 0x00, // mov  eax, 435      clone3(arguments, size); rdx is the list
        0x0f, 0x05,                   // syscall
        0x48, 0x85, 0xc0,             // test rax, rax
        0x74, 0x01,                   // je   child
        0xc3,                         // ret                 the parent: the child's id, or the error
        0x48, 0x89, 0xd3,             // child: mov rbx, rdx
        0x48, 0x8b, 0x03,             // next:  mov rax, [rbx]
        0x48, 0x8b, 0x7b, 0x08,       // mov  rdi, [rbx + 8]
        0x48, 0x8b, 0x73, 0x10,       // mov  rsi, [rbx + 16]
        0x48, 0x8b, 0x53, 0x18,       // mov  rdx, [rbx + 24]
        0x4c, 0x8b, 0x53, 0x20,       // mov  r10, [rbx + 32]
        0x0f, 0x05,                   // syscall
        0x48, 0x89, 0x03,             // mov  [rbx], rax     the result replaces the call number
        0x48, 0x83, 0xc3, 0x28,       // add  rbx, 40
        0x48, 0x85, 0xc0,             // test rax, rax
        0x79, 0xdf,                   // jns  next
        0xbf, 0x7f, 0x00, 0x00, 0x00, // mov  edi, 127
        0xb8, 0x3c, 0x00, 0x00, 0x00, // mov  eax, 60        exit
        0x0f, 0x05,                   // syscall
    ];

    // Serves as both the default signal action and the empty signal set.
    private static readonly nint s_zeros = Marshal.AllocHGlobal(PageBytes);
    private static readonly Clone? s_clone = Load();

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate nint Clone(long[] arguments, nint sizeBytes, long[] calls);

    // The x86-64 system call numbers.
    private enum Call
    {
        Open = 2,
        SignalAction = 13,
        SignalMask = 14,
        Duplicate = 33,
        Execute = 59,
        ChangeFolder = 80,
        NewSession = 112,
        CloseRange = 436,
    }

    /// <summary>Whether this machine supports it.</summary>
    internal static bool IsSupported => s_clone is not null;

    /// <summary>Starts a program.</summary>
    /// <param name="command">The native path, argv and envp.</param>
    /// <param name="process">The working directory and standard input.</param>
    /// <param name="ends">The output descriptors and the cgroup's descriptor.</param>
    /// <param name="pid">The new process id.</param>
    /// <returns>0, or the errno.</returns>
    internal static int Start(
        (nint File, nint Arguments, nint Environment) command, ProcessSpec process, SpawnDescriptors ends, out int pid)
    {
        using NativeStrings folder = new([process.WorkingDirectory]);
        using NativeStrings input = new([process.InputPath ?? "/dev/null"]);
        long[] calls =
        [
            .. Enumerable.Range(1, LastSignal).Where(signal => signal is not (Libc.SignalKill or Libc.SignalStop))
                .SelectMany(signal => Row(Call.SignalAction, signal, s_zeros, 0, SignalSetBytes)),
            .. Row(Call.NewSession),
            .. Row(Call.ChangeFolder, folder.First),
            .. Row(Call.CloseRange), // 0 to 0, so that the next to be opened is 0
            .. Row(Call.Open, input.First),
            .. Row(Call.Duplicate, ends.Output, 1),
            .. Row(Call.Duplicate, ends.Error, 2),
            .. Row(Call.CloseRange, 3, uint.MaxValue),
            .. Row(Call.SignalMask, SetMask, s_zeros, 0, SignalSetBytes),
            .. Row(Call.Execute, command.File, command.Arguments, command.Environment),
        ];

        // struct clone_args has eleven fields; set are the flags, the exit signal and the cgroup.
        long[] arguments = [Flags, 0, 0, 0, SignalChild, 0, 0, 0, 0, 0, ends.Cgroup];
        pid = (int)s_clone!(arguments, arguments.Length * sizeof(long), calls);
        if (pid < 0)
        {
            return -pid;
        }

        int refused = (int)-calls.Where((_, i) => i % WordsOfCall == 0).Min();
        if (refused <= 0)
        {
            return 0;
        }

        _ = Libc.WaitPid(pid, out _, 0);
        return refused;
    }

    private static long[] Row(Call call, long first = 0, long second = 0, long third = 0, long fourth = 0) =>
        [(long)call, first, second, third, fourth];

    private static Clone? Load()
    {
        Marshal.Copy(new byte[PageBytes], 0, s_zeros, PageBytes);
        if (RuntimeInformation.ProcessArchitecture != Architecture.X64)
        {
            return null;
        }

        nint page = Libc.Map(0, PageBytes, Libc.MayRead | Libc.MayWrite, Libc.PrivateMemory, -1, 0);
        if (page == -1)
        {
            return null;
        }

        Marshal.Copy(s_code, 0, page, s_code.Length);
        return Libc.Protect(page, PageBytes, Libc.MayRead | Libc.MayExecute) == 0
            ? Marshal.GetDelegateForFunctionPointer<Clone>(page)
            : null;
    }
}
