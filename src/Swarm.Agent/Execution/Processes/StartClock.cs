using System.Runtime.InteropServices;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Processes;

/// <summary>The clock of the start times in <c>/proc</c>, which is much cheaper to read than that file.</summary>
internal static class StartClock
{
    private const int BootTime = 7;
    private const long TicksPerSecond = 100;
    private const long NanosPerTick = 10_000_000;

    // Emulated and older kernels may use another clock.
    private const int RequiredMatches = 8;

    private static int s_matches;

    internal static long Now()
    {
        long[] time = new long[2];
        return GetTime(BootTime, time) == 0 ? (time[0] * TicksPerSecond) + (time[1] / NanosPerTick) : -1;
    }

    /// <summary>The same as <see cref="ProcessTable.StartOf"/>, for a process started since a given tick.</summary>
    internal static long StartOf(int pid, long before)
    {
        bool isSameTick = Now() == before;
        if (isSameTick && s_matches >= RequiredMatches)
        {
            return before;
        }

        long start = ProcessTable.StartOf(pid);
        if (isSameTick && start != 0)
        {
            _ = start == before
                ? Interlocked.Increment(ref s_matches) : Interlocked.Exchange(ref s_matches, int.MinValue);
        }

        return start;
    }

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int GetTime(int clock, [Out] long[] time);
}
