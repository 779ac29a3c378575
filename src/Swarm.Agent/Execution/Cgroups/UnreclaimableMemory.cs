using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// Reads the anonymous and shared memory of a process. A cgroup kills only for these: at its limit it drops the pages
/// of mapped files, and those that an allocator has given up with <c>MADV_FREE</c>.
/// </summary>
internal static class UnreclaimableMemory
{
    /// <summary>A cheap upper bound, which counts a shared page in each process.</summary>
    internal static long BoundOf(int pid) => BoundIn(ProcFile.Read($"/proc/{pid}/status") ?? "");

    /// <summary>The process's share, for which the kernel walks its page tables.</summary>
    internal static long Of(int pid) =>
        In(ProcFile.Read($"/proc/{pid}/smaps_rollup") ?? "", ProcFile.Read($"/proc/{pid}/status") ?? "");

    /// <summary>The same from the text of both files. Older kernels lack some fields, or the first file.</summary>
    internal static long In(string rollup, string status)
    {
        long held = (Field(rollup, "Pss_Anon") + Field(rollup, "Pss_Shmem"))
            ?? Math.Min(Field(rollup, "Pss") ?? long.MaxValue, BoundIn(status));
        return Math.Max(0, held - (Field(rollup, "LazyFree") ?? 0));
    }

    private static long BoundIn(string status) =>
        (Field(status, "RssAnon") + Field(status, "RssShmem")) ?? Field(status, "VmRSS") ?? 0;

    internal static long? Field(string text, string name) => text.Split($"\n{name}:", 2) is [_, var rest]
        ? long.Parse(rest.AsSpan(0, rest.IndexOf('k')), CultureInfo.InvariantCulture) << 10 : null;
}
