using System.Collections.Concurrent;
using System.Globalization;

namespace Swarm.Agent.Execution.Limits;

/// <summary>
/// Who waits for the programs of a container that are no children of what started it: podman's conmon. It leaves its
/// parent, and so the kernel gives it to this agent. What it used with all it waited for is what they used.
/// </summary>
internal sealed class Keeper : IDisposable
{
    private const int MaxLooks = 3000;

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(10);

    // Of all runners in this process: any of them may bury the dead.
    private static readonly ConcurrentDictionary<Keeper, bool> s_all = new();

    private readonly string _file;
    private readonly long _limitBytes;
    private int _pid;
    private long _peakBytes;

    /// <summary>Expects one.</summary>
    /// <param name="file">Where its process id will be, before it is given to this agent.</param>
    /// <param name="limitBytes">The memory above which the agent kills the container; 0 if it does not.</param>
    internal Keeper(string file, long limitBytes = 0)
    {
        _limitBytes = limitBytes;
        _file = file;
        s_all[this] = true;
    }

    private int Pid => _pid != 0 ? _pid : _pid = Read();

    /// <summary>Whether a process is one that somebody here expects, and nobody else may bury.</summary>
    internal static bool Has(int pid) => s_all.Any(one => one.Key.Pid == pid);

    /// <summary>Measures the memory of each container, and kills those above their limit.</summary>
    internal static void LookAtAll()
    {
        foreach ((Keeper one, _) in s_all)
        {
            long held = one.Pid == 0 ? 0 : MemoryWatch.HeldBy(one.Pid);
            one._peakBytes = Math.Max(one._peakBytes, held);
            if (one._limitBytes > 0 && held > one._limitBytes
                && MemoryWatch.ProportionalHeldBy(one.Pid) > one._limitBytes)
            {
                one.KillContainer();
            }
        }
    }

    /// <summary>Leaves it to others.</summary>
    public void Dispose()
    {
        s_all.TryRemove(this, out _);
        File.Delete(_file);
    }

    /// <summary>Waits until it has cleaned up after the programs, which have ended.</summary>
    /// <returns>What they used; nothing where there was no such process, or it does not end.</returns>
    internal async ValueTask<ProgramUsage> EndAsync(TimeProvider time)
    {
        for (int look = 0; look < MaxLooks && ProcessStat.Read(Pid) is { } seen; look++)
        {
            if (seen.IsGone)
            {
                ProgramUsage usage = ProgramExit.Take(Pid).Usage;
                return usage with { PeakMemoryBytes = Math.Max(usage.PeakMemoryBytes, _peakBytes) };
            }

            await Task.Delay(s_look, time, CancellationToken.None);
        }

        return ProgramUsage.None;
    }

    // The container ends with its first process, and conmon reports that as the kernel's own kill would be reported.
    private void KillContainer()
    {
        try
        {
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
            // It was just removed, or is not for us.
            return 0;
        }
    }
}
