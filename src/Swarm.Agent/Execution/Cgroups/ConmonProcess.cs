using System.Collections.Concurrent;
using System.Globalization;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// Podman's conmon, which is the parent of a container's processes. It daemonizes and is reparented to this agent, and
/// its resource usage includes that of the container.
/// </summary>
internal sealed class ConmonProcess : IDisposable
{
    private const int MaxPolls = 3000;
    private const int MaxReapPolls = 500;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(10);

    // Shared by all runners in this process, because any of them may reap orphans.
    private static readonly ConcurrentDictionary<ConmonProcess, bool> s_all = new();

    private readonly string _file;
    private readonly long _limitBytes;
    private readonly Confinement? _confinement;
    private readonly Lock _gate = new();
    private int _pid;
    private IoCounters? _counters;
    private long _peakBytes;
    private long _heldBytes;
    private volatile ProgramUsage _beforeKill = ProgramUsage.None;

    /// <summary>Registers an expected conmon.</summary>
    /// <param name="file">The PID file, which is written before the process is reparented.</param>
    /// <param name="limitBytes">The memory above which the agent kills the container; 0 if it does not.</param>
    /// <param name="confinement">Identifies the container's attempt.</param>
    internal ConmonProcess(string file, long limitBytes = 0, Confinement? confinement = null)
    {
        _confinement = confinement;
        _limitBytes = limitBytes;
        _file = file;
        s_all[this] = true;
    }

    /// <summary>What was sampled, and measured before a kill.</summary>
    internal ProgramUsage Seen => _beforeKill with { PeakMemoryBytes = _peakBytes };

    private int Pid
    {
        get
        {
            lock (_gate)
            {
                if (_pid == 0 && s_all.ContainsKey(this) && (_pid = Read()) != 0)
                {
                    _counters = new IoCounters(_pid);
                }

                return _pid;
            }
        }
    }

    /// <summary>Whether a process is a registered conmon, which other code must not reap.</summary>
    internal static bool Has(int pid) => s_all.Any(one => one.Key.Pid == pid);

    /// <summary>Measures the memory of each container, and kills those above their limit.</summary>
    internal static void CheckAll()
    {
        foreach ((ConmonProcess one, _) in s_all)
        {
            long held = one.Pid == 0 ? 0 : MemoryMonitor.HeldBy(one.Pid);
            (one._heldBytes, one._peakBytes) = (held, Math.Max(one._peakBytes, held));
            if (one._limitBytes > 0 && held > one._limitBytes && MemoryMonitor.Exceeds(one._limitBytes, one.Pid))
            {
                one.KillContainer();
            }
        }
    }

    /// <summary>The CPU time of an attempt's running containers, and their memory at the last check.</summary>
    internal static (long CpuMicros, long HeldBytes) UsageOf(Confinement confinement)
    {
        (long cpuMicros, long heldBytes) = (0, 0);
        foreach ((ConmonProcess one, _) in s_all)
        {
            if (one._confinement == confinement && one.Pid != 0)
            {
                cpuMicros += TreeUsage.Of(one.Pid).CpuMicros;
                heldBytes += one._heldBytes;
            }
        }

        return (cpuMicros, heldBytes);
    }

    /// <summary>Unregisters it, so that the orphan reaper may take it.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            s_all.TryRemove(this, out _);
            _counters?.Dispose();
        }

        File.Delete(_file);
    }

    /// <summary>
    /// Notes what the container has used so far. When its first process is killed, the kernel reaps the others without
    /// adding their usage to a parent.
    /// </summary>
    internal void MeasureBeforeKill() =>
        _beforeKill = Pid == 0 ? _beforeKill : _beforeKill.AtLeast(TreeUsage.Of(Pid));

    /// <summary>
    /// Sends SIGTERM to the container's first process. Podman loses the signal, and dies, if the sender also hits the
    /// helper that forwards it.
    /// </summary>
    internal void Terminate() => Array.ForEach<int>(
        Pid == 0 ? [] : [.. ProcessTable.ChildrenOf(Pid)], first => _ = Libc.Kill(first, Libc.SignalTerminate));

    /// <summary>Terminates the container, and waits some time for its end.</summary>
    internal async ValueTask StopAsync(TimeSpan wait, TimeProvider time)
    {
        Terminate();
        long start = time.GetTimestamp();
        while (time.GetElapsedTime(start) < wait && ProcessStat.Read(Pid) is { IsGone: false })
        {
            await Task.Delay(s_pollInterval, time, CancellationToken.None);
        }
    }

    /// <summary>
    /// Kills the children of the container's first process, and waits until it has reaped them. Only then does their
    /// peak memory reach conmon, with that of the processes that they have reaped.
    /// </summary>
    internal async ValueTask KillBelowFirstAsync(TimeProvider time)
    {
        int[] programs = Pid == 0 ? [] : [.. ProcessTable.ChildrenOf(Pid).SelectMany(ProcessTable.ChildrenOf)];
        Array.ForEach(programs, program => _ = Libc.Kill(program, Libc.SignalKill));
        for (int poll = 0; poll < MaxReapPolls && programs.Any(one => ProcessStat.Read(one) is not null); poll++)
        {
            await Task.Delay(s_pollInterval, time, CancellationToken.None);
        }
    }

    /// <summary>Waits for conmon to exit after the container has ended.</summary>
    /// <returns>The container's usage; none if there was no conmon or it does not exit.</returns>
    internal async ValueTask<ProgramUsage> WaitAsync(TimeProvider time)
    {
        for (int poll = 0; poll < MaxPolls && ProcessStat.Read(Pid) is { } seen; poll++)
        {
            if (seen.IsGone && _counters is { } counters)
            {
                return ProgramExit.Reap(Pid, counters).Usage.AtLeast(Seen);
            }

            await Task.Delay(s_pollInterval, time, CancellationToken.None);
        }

        return ProgramUsage.None;
    }

    // The container ends with its first process, and conmon reports that as the kernel's own kill would be reported.
    private void KillContainer()
    {
        try
        {
            MeasureBeforeKill();
            foreach (int child in ProcessTable.ChildrenOf(Pid))
            {
                _ = Libc.Kill(child, Libc.SignalKill);
            }
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // It has just ended.
        }
    }

    private int Read()
    {
        try
        {
            return File.Exists(_file)
                && int.TryParse(File.ReadAllText(_file), CultureInfo.InvariantCulture, out int pid) ? pid : 0;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // It was just deleted, or is not readable.
            return 0;
        }
    }
}
