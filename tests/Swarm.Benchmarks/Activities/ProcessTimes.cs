using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>Reads the CPU time and memory of processes from /proc.</summary>
internal static class ProcessTimes
{
    private const double TicksPerSecond = 100;

    /// <summary>Processor seconds of processes, with those of their children that ended.</summary>
    internal static double CpuSeconds(IEnumerable<int> pids)
    {
        double ticks = 0;
        foreach (int pid in pids)
        {
            // One that has ended, as the single broker does after replication, counts for its parent.
            if (!Directory.Exists($"/proc/{pid}"))
            {
                continue;
            }

            string stat = File.ReadAllText($"/proc/{pid}/stat");
            string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            for (int i = 11; i <= 14; i++)
            {
                ticks += long.Parse(fields[i], CultureInfo.InvariantCulture);
            }
        }

        return ticks / TicksPerSecond;
    }

    /// <summary>The processor seconds that the machine has spent in programs and in the kernel.</summary>
    internal static double MachineCpuSeconds()
    {
        // The fields are user, nice, system, idle, iowait, irq and softirq.
        long[] ticks = [.. File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..8]
            .Select(field => long.Parse(field, CultureInfo.InvariantCulture))];
        return (ticks.Sum() - ticks[3] - ticks[4]) / TicksPerSecond;
    }

    /// <summary>
    /// A field of a process's status, in bytes: <c>VmRSS</c> is the current size and <c>VmHWM</c> the peak.
    /// </summary>
    internal static double MemoryBytes(int pid, string line) => File.ReadLines($"/proc/{pid}/status")
        .Where(text => text.StartsWith(line + ":", StringComparison.Ordinal))
        .Select(text => double.Parse(text.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1],
            CultureInfo.InvariantCulture))
        .First() * 1024;

    /// <summary>Waits, for at most three seconds, until the work that the last trial left behind is done.</summary>
    internal static async Task WhenMachineIsQuietAsync(CancellationToken ct)
    {
        TimeSpan interval = TimeSpan.FromMilliseconds(100);
        for (int i = 0; i < 30; i++)
        {
            double before = IdleSeconds();
            await Task.Delay(interval, ct);
            if (IdleSeconds() - before >= 0.75 * interval.TotalSeconds * Environment.ProcessorCount)
            {
                return;
            }
        }

        static double IdleSeconds() =>
            double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[1], CultureInfo.InvariantCulture);
    }

    /// <summary>The processes whose parent is this one.</summary>
    internal static IEnumerable<int> ChildrenOf(int parent) => ByParent()[parent];

    internal static ILookup<int, int> ByParent() => Directory.EnumerateDirectories("/proc")
        .Select(folder => int.TryParse(Path.GetFileName(folder), out int pid) ? pid : 0)
        .Where(pid => pid > 0).ToLookup(ParentOf);

    private static int ParentOf(int pid)
    {
        try
        {
            string stat = File.ReadAllText($"/proc/{pid}/stat");
            return int.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[1], CultureInfo.InvariantCulture);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
