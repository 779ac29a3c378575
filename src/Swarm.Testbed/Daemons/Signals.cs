using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Swarm.Testbed;

/// <summary>Sends signals, by PID, to processes that a run started.</summary>
internal static partial class Signals
{
    private const int NoSuchProcess = 3;

    /// <summary>Sends SIGINT to the process group, as Ctrl-C does. The process must be the group leader.</summary>
    internal static void InterruptGroup(int processId) => Send(processId, 2, toGroup: true);

    /// <summary>Sends SIGINT to the process only.</summary>
    internal static void Interrupt(int processId) => Send(processId, 2);

    /// <summary>Sends SIGTERM, as a shutdown does.</summary>
    internal static void Terminate(int processId) => Send(processId, 15);

    /// <summary>Sends SIGKILL.</summary>
    internal static void Kill(int processId) => Send(processId, 9);

    /// <summary>Sends SIGSTOP.</summary>
    internal static void Stop(int processId) => Send(processId, 19);

    /// <summary>Sends SIGCONT.</summary>
    internal static void Continue(int processId) => Send(processId, 18);

    /// <summary>One period of a duty cycle: stops all processes for a time, and then lets some of them run.</summary>
    internal static async Task ThrottleAsync(
        int[] all, TimeSpan stopped, int[] resumed, TimeSpan running, TimeProvider time)
    {
        Array.ForEach(all, Stop);
        await Task.Delay(stopped, time);
        Array.ForEach(resumed, Continue);
        await Task.Delay(running, time);
    }

    private static void Send(int processId, int signal, bool toGroup = false)
    {
        // A PID of 0 or less addresses process groups, including this process's own.
        ArgumentOutOfRangeException.ThrowIfLessThan(processId, 2);
        if (SendSignal(toGroup ? -processId : processId, signal) != 0
            && Marshal.GetLastPInvokeError() is not NoSuchProcess and int error)
        {
            throw new Win32Exception(error);
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}
