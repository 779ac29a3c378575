using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// Measures processes that are about to be ended. The kernel adds a process's usage to its parent's only if that waits
/// for it, and a shell that gets a signal does not.
/// </summary>
internal static class TreeUsage
{
    private const int MaxProcesses = 4096;

    // USER_HZ is 100 on every architecture that .NET supports.
    private const long MicrosPerTick = 10_000;

    /// <summary>The CPU time and the bytes of a process and its descendants so far.</summary>
    internal static ProgramUsage Of(int pid)
    {
        List<int> tree = [pid];
        ProgramUsage usage = ProgramUsage.None;
        for (int i = 0; i < Math.Min(tree.Count, MaxProcesses); i++)
        {
            usage = usage.Plus(OfOne(tree[i]));
            tree.AddRange(ProcessTable.ChildrenOf(tree[i]));
        }

        return usage;
    }

    /// <summary>The same of one process, with the children that it has waited for.</summary>
    internal static ProgramUsage OfOne(int pid)
    {
        (long read, long written) = IoCounters.Of(pid);
        return new ProgramUsage((ProcessStat.Read(pid)?.CpuTicks ?? 0) * MicrosPerTick, 0, read, written);
    }

    /// <summary>The larger figures of two measurements of the same processes.</summary>
    internal static ProgramUsage AtLeast(this ProgramUsage usage, ProgramUsage other) => new(
        Math.Max(usage.CpuMicros, other.CpuMicros),
        Math.Max(usage.PeakMemoryBytes, other.PeakMemoryBytes),
        Math.Max(usage.ReadBytes, other.ReadBytes),
        Math.Max(usage.WrittenBytes, other.WrittenBytes));
}
