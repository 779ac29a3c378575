using System.Collections.Concurrent;
using System.Globalization;

namespace Swarm.Agent.Execution.Limits;

/// <summary>
/// Samples the memory of each running process tree four times a second and records the peak. Without a cgroup, it kills
/// the largest program of an attempt that exceeds its limit.
/// </summary>
/// <remarks>
/// The kernel's peak for an exited program includes the agent's memory, which it shared between fork and exec. That
/// figure is reliable only if it exceeds the agent's own peak.
/// </remarks>
internal sealed class MemoryWatch : IDisposable
{
    private const int MaxDepth = 32;
    private const string Share = "Pss:";

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(250);

    // Shared by all runners in this process, so that one does not treat another's program as an orphan.
    private static readonly ConcurrentDictionary<int, bool> s_known = new();

    private readonly ConcurrentDictionary<int, Watched> _programs = new();
    private readonly ITimer _timer;
    private int _looking;

    internal MemoryWatch(TimeProvider time) => _timer = time.CreateTimer(_ => LookOnce(), null, s_look, s_look);

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    /// <summary>Starts monitoring a program.</summary>
    internal void Add(ChildProcess program, Confinement confinement)
    {
        s_known[program.Pid] = true;
        _programs[program.Pid] = new Watched(program, confinement);
    }

    /// <summary>Whether a process was started here and is still monitored.</summary>
    internal static bool Has(int pid) => s_known.ContainsKey(pid);

    /// <summary>A program's sampled peak, and whether it was killed for exceeding its limit.</summary>
    internal (long PeakBytes, bool WasKilled) SeenOf(int pid) =>
        _programs.TryGetValue(pid, out Watched? watched) ? (watched.PeakBytes, watched.WasKilled) : (0, false);

    /// <summary>Stops monitoring a program.</summary>
    internal void Remove(int pid)
    {
        _programs.TryRemove(pid, out _);
        s_known.TryRemove(pid, out _);
    }

    /// <summary>A program's peak, from the kernel's figure and the sampled one.</summary>
    internal static long PeakOf(long toldBytes, long seenBytes) =>
        toldBytes > ProgramExit.OwnPeakBytes() ? Math.Max(toldBytes, seenBytes) : seenBytes;

    /// <summary>The resident memory of a process tree.</summary>
    internal static long HeldBy(int pid) => HeldBy(pid, MaxDepth, ResidentOf);

    /// <summary>The same with shared pages counted once, which takes longer.</summary>
    internal static long ProportionalHeldBy(int pid) => HeldBy(pid, MaxDepth, ShareOf);

    private void LookOnce()
    {
        if (_programs.IsEmpty || Interlocked.Exchange(ref _looking, 1) != 0)
        {
            return;
        }

        try
        {
            Keeper.LookAtAll();
            foreach (IGrouping<Confinement, (Watched Watched, long Bytes)> attempt in _programs
                .Select(one => (one.Value, HeldBy(one.Key)))
                .GroupBy(one => one.Value.Confinement))
            {
                Judge(attempt.Key, [.. attempt]);
            }
        }
        finally
        {
            Volatile.Write(ref _looking, 0);
        }
    }

    private static void Judge(Confinement confinement, (Watched Watched, long Bytes)[] programs)
    {
        foreach ((Watched watched, long held) in programs)
        {
            watched.PeakBytes = Math.Max(watched.PeakBytes, held);
        }

        if (confinement is not { MemoryBytes: > 0, Cell: null }
            || programs.Sum(one => one.Bytes) <= confinement.MemoryBytes)
        {
            return;
        }

        // RSS counts shared pages once per process. Confirm with PSS, which costs more to read.
        programs =
            [.. programs.Select(one => (one.Watched, HeldBy(one.Watched.Program.Pid, MaxDepth, ShareOf)))];
        if (programs.Sum(one => one.Bytes) > confinement.MemoryBytes)
        {
            Watched largest = programs.MaxBy(one => one.Bytes).Watched;
            largest.WasKilled = true;
            largest.Program.Signal(Libc.SignalKill);
        }
    }

    private static long HeldBy(int pid, int depth, Func<int, long> read)
    {
        try
        {
            long held = read(pid);
            return depth == 0
                ? held : held + ProcessTable.ChildrenOf(pid).Sum(child => HeldBy(child, depth - 1, read));
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    // The second field is the number of resident pages.
    private static long ResidentOf(int pid) =>
        long.Parse(File.ReadAllText($"/proc/{pid}/statm").Split(' ')[1], CultureInfo.InvariantCulture)
            * Environment.SystemPageSize;

    // The proportional set size, which the file gives in KiB.
    private static long ShareOf(int pid)
    {
        try
        {
            string line = File.ReadLines($"/proc/{pid}/smaps_rollup").First(
                line => line.StartsWith(Share, StringComparison.Ordinal));
            return long.Parse(line[Share.Length..^2], CultureInfo.InvariantCulture) << 10;
        }
        catch (Exception closed) when (
            closed is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            // An old kernel, or a process that may not be inspected.
            return ResidentOf(pid);
        }
    }

    /// <summary>The state of one monitored program.</summary>
    private sealed class Watched(ChildProcess program, Confinement confinement)
    {
        internal ChildProcess Program { get; } = program;

        internal Confinement Confinement { get; } = confinement;

        internal long PeakBytes { get; set; }

        internal bool WasKilled { get; set; }
    }
}
