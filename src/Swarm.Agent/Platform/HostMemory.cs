using System.Globalization;

namespace Swarm.Agent.Platform;

/// <summary>The host's memory. Caches that the kernel can drop do not count as used.</summary>
internal readonly record struct HostMemory(long UsedBytes, long TotalBytes)
{
    /// <summary>Parses <c>/proc/meminfo</c>; null if a figure is missing.</summary>
    internal static HostMemory? Parse(string meminfo) =>
        BytesOf(meminfo, "MemTotal:") is { } total && BytesOf(meminfo, "MemAvailable:") is { } available
            ? new HostMemory(Math.Max(0, total - available), total) : null;

    private static long? BytesOf(string meminfo, string label) =>
        meminfo.Split('\n').FirstOrDefault(line => line.StartsWith(label, StringComparison.Ordinal))
            ?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, string number, "kB"]
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long kibibytes)
            ? kibibytes << 10 : null;
}
