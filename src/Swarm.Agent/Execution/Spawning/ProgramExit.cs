using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>The exit status and resource usage of a program.</summary>
/// <param name="Status">The raw wait status.</param>
/// <param name="Usage">
/// Its usage including reaped children. The peak memory includes the agent's, which it shared until exec.
/// </param>
internal sealed record ProgramExit(int Status, ProgramUsage Usage)
{
    private const int UsageWords = 18;
    private const long MicrosPerSecond = 1_000_000;
    private const long KibiBytes = 1024;
    private const int SignalMask = 0x7f;

    /// <summary>The signal that ended it, or 0.</summary>
    internal int Signal => Status & SignalMask;

    /// <summary>Its exit code, if no signal ended it.</summary>
    internal int Code => (Status >> 8) & 0xff;

    /// <summary>This agent's peak resident memory.</summary>
    internal static long OwnPeakBytes()
    {
        long[] usage = new long[UsageWords];
        _ = Libc.GetUsage(0, usage);
        return usage[4] * KibiBytes;
    }

    /// <summary>Waits for a program to exit and reaps it.</summary>
    internal static ProgramExit Reap(int pid, IoCounters counters)
    {
        // struct rusage: user time and system time as seconds and microseconds, then the largest memory in KiB.
        long[] usage = new long[UsageWords];
        (long read, long written) = counters.Read();
        if (Libc.WaitPid(pid, out int status, 0, usage) != pid)
        {
            // It was reaped elsewhere, so its status is unknown; treat that as a failure.
            status = Libc.SignalKill;
        }

        long cpuMicros = ((usage[0] + usage[2]) * MicrosPerSecond) + usage[1] + usage[3];
        return new ProgramExit(status, new ProgramUsage(cpuMicros, usage[4] * KibiBytes, read, written));
    }
}
