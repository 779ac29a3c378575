using System.Runtime.InteropServices;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>Opens a descriptor that becomes ready when a child process exits, and leaves the child unreaped.</summary>
internal static class ExitDescriptor
{
    private const int ByProcessId = 1;
    private const int ExitedWithoutReaping = 0x4 | 0x100_0000;
    private const int InformationBytes = 128;
    private const int StackBytes = 256 << 10;

    /// <summary>A pidfd, or before Linux 5.3 a pipe that a waiting thread closes.</summary>
    /// <exception cref="IOException">No descriptor or thread is available.</exception>
    internal static int Open(int pid)
    {
        if (Libc.OpenProcess(pid) is >= 0 and int descriptor)
        {
            return descriptor;
        }

        (int read, int write) = Libc.OpenPipe();
        try
        {
            new Thread(() => CloseAfterExit(pid, write), StackBytes) { IsBackground = true, Name = "child waiter" }
                .UnsafeStart();
            return read;
        }
        catch (OutOfMemoryException refused)
        {
            _ = Libc.Close(read);
            _ = Libc.Close(write);
            throw new IOException("no thread can be started to wait for it; raise 'ulimit -u'", refused);
        }
    }

    private static void CloseAfterExit(int pid, int descriptor)
    {
        byte[] information = new byte[InformationBytes];
        while (Libc.WaitId(ByProcessId, pid, information, ExitedWithoutReaping) != 0
            && Marshal.GetLastPInvokeError() == Libc.Interrupted)
        {
            // A signal for the agent has ended the wait.
        }

        _ = Libc.Close(descriptor);
    }
}
