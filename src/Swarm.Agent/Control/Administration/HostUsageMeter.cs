using Swarm.Agent.Platform;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Measures this host's CPU, memory and disk, only when it is asked. Thread-safe.</summary>
/// <param name="readProc">Reads a file of <c>/proc</c>; null if it cannot.</param>
internal sealed class HostUsageMeter(AgentFolders folders, Func<string, string?> readProc, TimeProvider time)
{
    // The kernel counts CPU time in steps of 10 ms.
    private static readonly TimeSpan s_minInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_maxInterval = TimeSpan.FromSeconds(10);

    private volatile Reading? _last;

    internal async Task<V1.HostUsage> MeasureAsync(CancellationToken cancellationToken)
    {
        Reading start = _last is { } last && time.GetElapsedTime(last.At) <= s_maxInterval ? last : ReadCpu();
        if (time.GetElapsedTime(start.At) < s_minInterval)
        {
            await Task.Delay(s_minInterval, time, cancellationToken);
        }

        Reading end = ReadCpu();
        _last = end;
        HostMemory memory = HostMemory.Parse(readProc("/proc/meminfo") ?? "") ?? default;
        V1.HostUsage usage = new() { MemoryUsedBytes = memory.UsedBytes, MemoryTotalBytes = memory.TotalBytes };
        if (start.Ticks is { } earlier && end.Ticks?.PermilleSince(earlier) is { } permille)
        {
            usage.CpuPermille = permille;
        }

        try
        {
            usage.DiskFreeBytes = new DriveInfo(folders.Root).AvailableFreeSpace;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Zero would mean a full disk, so the figure stays absent.
        }

        return usage;
    }

    private Reading ReadCpu() => new(time.GetTimestamp(), CpuTicks.Parse(readProc("/proc/stat") ?? ""));

    private sealed record Reading(long At, CpuTicks? Ticks);
}
