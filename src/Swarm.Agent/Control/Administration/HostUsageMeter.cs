using Swarm.Agent.Platform;
using Swarm.Agent.Wire;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Measures this host only when it is asked, and keeps an hour of CPU and memory. Thread-safe.</summary>
/// <param name="readProc">Reads a file of <c>/proc</c>; null if it cannot.</param>
internal sealed class HostUsageMeter(AgentFolders folders, Func<string, string?> readProc, TimeProvider time)
{
    // The kernel counts CPU time in steps of 10 ms.
    private static readonly TimeSpan s_minInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_maxInterval = TimeSpan.FromSeconds(10);

    private readonly UsageSeries _series = new(time, TimeSpan.FromHours(1));
    private volatile Reading? _last;

    /// <summary>Measures the CPU, memory and disk, and returns them with the samples.</summary>
    internal async Task<V1.HostUsage> MeasureAsync(CancellationToken cancellationToken)
    {
        V1.HostUsage usage = await SampleAsync(cancellationToken);
        usage.Samples.AddRange(UsageCodec.Encode(_series.Read()));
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

    /// <summary>Measures only the CPU and memory, and keeps them as a sample.</summary>
    internal async Task<V1.HostUsage> SampleAsync(CancellationToken cancellationToken)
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
            _series.Add(start.At, end.At, permille, memory.UsedBytes);
        }

        return usage;
    }

    private Reading ReadCpu() => new(time.GetTimestamp(), CpuTicks.Parse(readProc("/proc/stat") ?? ""));

    private sealed record Reading(long At, CpuTicks? Ticks);
}
