using System.Globalization;

namespace Swarm.Agent.Platform;

/// <summary>Fields of <c>/proc/PID/stat</c>.</summary>
/// <param name="State">The state letter, such as R for running.</param>
/// <param name="Group">The process group.</param>
/// <param name="Session">The session.</param>
/// <param name="Threads">The number of threads.</param>
/// <param name="Start">The start time, in clock ticks since boot.</param>
public sealed record ProcessStat(char State, int Group, int Session, int Threads, long Start)
{
    /// <summary>The CPU time of the process and of the children that it has reaped, in clock ticks.</summary>
    public long CpuTicks { get; init; }

    /// <summary>Whether the main thread has exited.</summary>
    public bool IsDead => State is 'Z' or 'X';

    /// <summary>Whether all threads have exited. Until then, the process's files and ports remain open.</summary>
    public bool IsGone => IsDead && Threads <= 1;

    /// <summary>Reads a process's status; null if there is no such process.</summary>
    public static ProcessStat? Read(int processId)
    {
        if (ProcFile.Read(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/stat")) is not [_, ..] text)
        {
            return null;
        }

        // The name is in parentheses and may contain anything, so count fields from the last one.
        string[] fields = text[(text.LastIndexOf(')') + 2)..].Split(' ', 21);
        int Number(int field) => int.Parse(fields[field], CultureInfo.InvariantCulture);
        long Ticks(int field) => long.Parse(fields[field], CultureInfo.InvariantCulture);
        return new ProcessStat(fields[0][0], Number(2), Number(3), Number(17), Ticks(19))
        {
            CpuTicks = Ticks(11) + Ticks(12) + Ticks(13) + Ticks(14),
        };
    }
}
