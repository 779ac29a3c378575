using System.Globalization;

namespace Swarm.Agent.Platform;

/// <summary>Tells whether a process has recently spent much of its time waiting for a CPU. Thread-safe.</summary>
/// <remarks>It measures between the times that it is asked.</remarks>
internal sealed class CpuStarvation(TimeProvider time, Func<TimeSpan> readWait)
{
    private static readonly TimeSpan s_minSample = TimeSpan.FromSeconds(1);

    // A backlog outlasts its cause, and the wait of a thread that exits is lost.
    private static readonly TimeSpan s_memory = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan s_maxAge = TimeSpan.FromMilliseconds(100);
    private static readonly Lock s_ownGate = new();
    private static (TimeSpan Waited, long At) s_own;

    private readonly Lock _gate = new();
    private (long At, TimeSpan Waited) _last = (time.GetTimestamp(), default);
    private long? _starvedAt;

    internal bool IsStarved
    {
        get
        {
            lock (_gate)
            {
                if (time.GetElapsedTime(_last.At) is var elapsed && elapsed >= s_minSample)
                {
                    (long At, TimeSpan Waited) now = (time.GetTimestamp(), readWait());
                    _starvedAt = now.Waited - _last.Waited > elapsed / 2 ? now.At : _starvedAt;
                    _last = now;
                }

                return _starvedAt is { } at && time.GetElapsedTime(at) < s_memory;
            }
        }
    }

    internal static CpuStarvation OfThisProcess(TimeProvider time) => new(time, () => WaitOf(Environment.ProcessId));

    /// <summary>The time that a process's threads have spent in the run queue; zero if it is not reported.</summary>
    internal static TimeSpan WaitOf(int processId)
    {
        if (processId != Environment.ProcessId)
        {
            return ReadWait(processId);
        }

        // Hundreds of timeouts may ask together, and each reading opens a file for every thread.
        lock (s_ownGate)
        {
            if (TimeProvider.System.GetElapsedTime(s_own.At) > s_maxAge)
            {
                s_own = (ReadWait(processId), TimeProvider.System.GetTimestamp());
            }

            return s_own.Waited;
        }
    }

    private static TimeSpan ReadWait(int processId)
    {
        try
        {
            long nanos = Directory.EnumerateDirectories($"/proc/{processId}/task").Sum(thread =>
                ProcFile.Read($"{thread}/schedstat")?.Split(' ') is [_, var waited, ..]
                    ? long.Parse(waited, CultureInfo.InvariantCulture) : 0);
            return TimeSpan.FromTicks(nanos / TimeSpan.NanosecondsPerTick);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return TimeSpan.Zero;
        }
    }
}
