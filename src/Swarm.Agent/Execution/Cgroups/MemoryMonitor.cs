using System.Collections.Concurrent;
using System.Globalization;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// Samples the memory of each running process tree four times a second and records the peak. Without a cgroup, it kills
/// the largest program of an attempt that exceeds its limit. It also enforces <see cref="TotalBytes"/>, and passes
/// its readings to each attempt's <see cref="AttemptSampler"/>.
/// </summary>
/// <remarks>
/// The kernel's peak for an exited program includes the agent's memory, which it shared between fork and exec. That
/// figure is reliable only if it exceeds the agent's own peak.
/// </remarks>
internal sealed class MemoryMonitor : IDisposable
{
    private const int MaxDepth = 32;

    private static readonly TimeSpan s_sampleInterval = TimeSpan.FromMilliseconds(250);

    // Shared by all runners in this process, so that one does not treat another's program as an orphan.
    private static readonly ConcurrentDictionary<int, bool> s_known = new();

    // The agent's peak only grows, so a figure below an earlier reading needs no system call.
    private static long s_ownPeakBytes;

    private readonly ConcurrentDictionary<int, Watched> _programs = new();
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private int _sampling;
    private bool _isTicking;

    internal MemoryMonitor(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(_ => Sample(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// The limit of all programs together; 0 for none. Beyond it, the largest attempt without a limit of its own loses
    /// a program, before a batch system kills them all.
    /// </summary>
    internal long TotalBytes { get; set; }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    /// <summary>Starts monitoring a program.</summary>
    internal void Add(ChildProcess program, Confinement confinement)
    {
        s_known[program.Pid] = true;
        _programs[program.Pid] = new Watched(program, confinement);
        AdjustTimer();
        if (TotalBytes > 0 && confinement.MemoryBytes == 0)
        {
            PreferForOomKill(program.Pid);
        }
    }

    /// <summary>Counts a monitored program towards other limits, and forgets its peak.</summary>
    internal void Move(ChildProcess program, Confinement confinement)
    {
        if (_programs.TryGetValue(program.Pid, out Watched? before))
        {
            _programs.TryUpdate(program.Pid, new Watched(program, confinement) { EarlierCpuMicros = null }, before);
        }
    }

    /// <summary>Whether a process was started here and is still monitored.</summary>
    internal static bool Has(int pid) => s_known.ContainsKey(pid);

    /// <summary>A program's sampled peak, and whether it was killed for exceeding its limit.</summary>
    internal (long PeakBytes, bool WasKilled) SampleOf(int pid) =>
        _programs.TryGetValue(pid, out Watched? watched) ? (watched.PeakBytes, watched.WasKilled) : (0, false);

    /// <summary>A program's CPU time and bytes at the last sample. Bubblewrap passes none on when it exits.</summary>
    internal ProgramUsage UsageOf(int pid) =>
        _programs.TryGetValue(pid, out Watched? watched) ? watched.Usage : ProgramUsage.None;

    /// <summary>Kills the programs of one attempt.</summary>
    internal void KillAll(Confinement confinement)
    {
        foreach (Watched watched in _programs.Values.Where(one => one.Confinement == confinement))
        {
            watched.Program.Signal(Libc.SignalKill);
        }
    }

    /// <summary>Stops monitoring a program.</summary>
    internal void Remove(int pid)
    {
        _programs.TryRemove(pid, out _);
        s_known.TryRemove(pid, out _);
    }

    /// <summary>A program's peak, from the kernel's figure and the sampled one.</summary>
    internal static long PeakOf(long reportedBytes, long sampledBytes) =>
        reportedBytes > s_ownPeakBytes && reportedBytes > (s_ownPeakBytes = ProgramExit.OwnPeakBytes())
            ? Math.Max(reportedBytes, sampledBytes) : sampledBytes;

    /// <summary>The resident memory of a process tree.</summary>
    internal static long HeldBy(int pid) => HeldBy(pid, MaxDepth, ResidentOf);

    /// <summary>Whether a cgroup with this limit would kill one of these process trees.</summary>
    internal static bool Exceeds(long limitBytes, params int[] pids) =>
        pids.Sum(pid => HeldBy(pid, MaxDepth, UnreclaimableMemory.BoundOf)) > limitBytes
        && pids.Sum(pid => HeldBy(pid, MaxDepth, UnreclaimableMemory.Of)) > limitBytes;

    // A job's cgroup may fill up between two samples, and the kernel would kill a large step that keeps to its request.
    private static void PreferForOomKill(int pid)
    {
        try
        {
            using FileStream score = new($"/proc/{pid}/oom_score_adj", FileMode.Open, FileAccess.Write);
            score.Write("1000"u8);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // The program has exited.
        }
    }

    // Ticking without a program would be most of an idle worker's CPU time.
    private void AdjustTimer()
    {
        lock (_gate)
        {
            if (_isTicking == _programs.IsEmpty)
            {
                _isTicking = !_isTicking;
                TimeSpan interval = _isTicking ? s_sampleInterval : Timeout.InfiniteTimeSpan;
                _timer.Change(interval, interval);
            }
        }
    }

    private void Sample()
    {
        AdjustTimer();
        if (_programs.IsEmpty || Interlocked.Exchange(ref _sampling, 1) != 0)
        {
            return;
        }

        try
        {
            ConmonProcess.CheckAll();
            (Watched Watched, long Bytes)[] all = [.. _programs.Select(one => (one.Value, HeldBy(one.Key)))];
            foreach (IGrouping<Confinement, (Watched Watched, long Bytes)> attempt in all
                .GroupBy(one => one.Watched.Confinement))
            {
                Enforce(attempt.Key, [.. attempt]);
                Record(attempt.Key, attempt);
            }

            if (TotalBytes > 0 && all.Sum(one => one.Bytes) > TotalBytes)
            {
                EnforceTotal([.. all.Select(one => one.Watched)]);
            }
        }
        finally
        {
            Volatile.Write(ref _sampling, 0);
        }
    }

    private void Record(Confinement confinement, IEnumerable<(Watched Watched, long Bytes)> programs)
    {
        if (confinement == Confinement.None)
        {
            return;
        }

        (long cpuMicros, long heldBytes) = ConmonProcess.UsageOf(confinement);
        cpuMicros += confinement.EndedCpuMicros;

        // A program that has ended since the start of this reading may be in that total already.
        foreach ((Watched watched, long bytes) in programs.Where(IsCurrent))
        {
            cpuMicros += watched.Usage.CpuMicros - (watched.EarlierCpuMicros ??= watched.Usage.CpuMicros);
            heldBytes += bytes;
        }

        (confinement.Sampler ??= new AttemptSampler(_time, cpuMicros)).Add(cpuMicros, heldBytes);

        bool IsCurrent((Watched Watched, long Bytes) one) =>
            _programs.GetValueOrDefault(one.Watched.Program.Pid) == one.Watched;
    }

    private void EnforceTotal(Watched[] programs)
    {
        // A killed program is about to free its memory.
        if (!programs.Any(one => one.WasKilled) && Exceeds(TotalBytes, [.. programs.Select(one => one.Program.Pid)])
            && programs.Where(one => one.Confinement.MemoryBytes == 0).GroupBy(one => one.Confinement)
                .MaxBy(attempt => attempt.Sum(UnreclaimableOf)) is { } largest)
        {
            KillLargest(largest);
        }
    }

    private static void Enforce(Confinement confinement, (Watched Watched, long Bytes)[] programs)
    {
        // The programs of an attempt, such as the elements of a map, share its request and therefore its peak.
        long total = programs.Sum(one => one.Bytes);
        foreach ((Watched watched, long held) in programs)
        {
            watched.PeakBytes = Math.Max(watched.PeakBytes, confinement == Confinement.None ? held : total);
            watched.Usage = watched.Usage.AtLeast(TreeUsage.Of(watched.Program.Pid));
        }

        if (confinement.MemoryBytes == 0 || total <= confinement.MemoryBytes
            || confinement.Cgroup is { IsEnforcing: true })
        {
            return;
        }

        if (Exceeds(confinement.MemoryBytes, [.. programs.Select(one => one.Watched.Program.Pid)]))
        {
            KillLargest(programs.Select(one => one.Watched));
        }
    }

    private static void KillLargest(IEnumerable<Watched> programs)
    {
        Watched largest = programs.MaxBy(UnreclaimableOf)!;
        largest.WasKilled = true;
        largest.Program.Signal(Libc.SignalKill);
    }

    private static long UnreclaimableOf(Watched one) => HeldBy(one.Program.Pid, MaxDepth, UnreclaimableMemory.Of);

    private static long HeldBy(int pid, int depth, Func<int, long> read) =>
        read(pid) + (depth == 0 ? 0 : ProcessTable.ChildrenOf(pid).Sum(child => HeldBy(child, depth - 1, read)));

    // The second field is the number of resident pages.
    private static long ResidentOf(int pid) => ProcFile.Read($"/proc/{pid}/statm")?.Split(' ') is [_, var pages, ..]
        ? long.Parse(pages, CultureInfo.InvariantCulture) * Environment.SystemPageSize : 0;

    /// <summary>The state of one monitored program.</summary>
    private sealed class Watched(ChildProcess program, Confinement confinement)
    {
        internal ChildProcess Program { get; } = program;

        internal Confinement Confinement { get; } = confinement;

        internal long PeakBytes { get; set; }

        internal ProgramUsage Usage { get; set; } = ProgramUsage.None;

        /// <summary>The CPU time that a warm host has spent on other calls; null until it is read.</summary>
        internal long? EarlierCpuMicros { get; set; } = 0;

        internal bool WasKilled { get; set; }
    }
}
