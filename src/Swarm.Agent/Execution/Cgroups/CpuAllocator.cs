using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// Assigns the least used cores to each attempt. A program inherits the affinity of the thread that starts it, passes
/// it to its descendants, and sees only those cores.
/// </summary>
internal sealed class CpuAllocator
{
    private const int SetSizeBytes = 128;
    private const int MilliCoresPerCore = 1000;

    private readonly byte[] _all = new byte[SetSizeBytes];
    private readonly int[] _cores;
    private readonly int[] _users;
    private readonly Lock _gate = new();

    internal CpuAllocator()
    {
        _ = Libc.GetAffinity(0, SetSizeBytes, _all);
        _cores = [.. Enumerable.Range(0, SetSizeBytes * 8).Where(core => (_all[core / 8] & (1 << (core % 8))) != 0)];
        _users = new int[_cores.Length];
    }

    /// <summary>Allocates at least one and at most all cores.</summary>
    /// <returns>Their indexes, for releasing them.</returns>
    internal IReadOnlyList<int> Take(int milliCores)
    {
        int count = Math.Clamp((milliCores + MilliCoresPerCore - 1) / MilliCoresPerCore, 1, Math.Max(1, _cores.Length));
        lock (_gate)
        {
            int[] taken = [.. Enumerable.Range(0, _cores.Length).OrderBy(core => _users[core]).Take(count)];
            Array.ForEach(taken, core => _users[core]++);
            return taken;
        }
    }

    /// <summary>Counts the cores that an earlier process has allocated.</summary>
    internal void Reserve(IReadOnlyList<int> taken) => Count(taken, 1);

    internal void Release(IReadOnlyList<int> taken) => Count(taken, -1);

    /// <summary>Runs a callback with the current thread temporarily pinned to these cores.</summary>
    internal int Run(IReadOnlyList<int> taken, Func<int> start)
    {
        byte[] set = new byte[SetSizeBytes];
        foreach (int core in taken.Select(core => _cores[core % _cores.Length]))
        {
            set[core / 8] |= (byte)(1 << (core % 8));
        }

        _ = Libc.SetAffinity(0, SetSizeBytes, set);
        try
        {
            return start();
        }
        finally
        {
            _ = Libc.SetAffinity(0, SetSizeBytes, _all);
        }
    }

    private void Count(IReadOnlyList<int> taken, int change)
    {
        lock (_gate)
        {
            foreach (int core in taken.Where(core => core < _users.Length))
            {
                _users[core] += change;
            }
        }
    }
}
