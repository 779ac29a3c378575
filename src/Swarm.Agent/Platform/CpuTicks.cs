using System.Globalization;

namespace Swarm.Agent.Platform;

/// <summary>The time that all CPUs of the host have spent since it started.</summary>
internal readonly record struct CpuTicks(long Busy, long Total)
{
    // user, nice, system, idle, iowait, irq, softirq and steal. The guest times after them are part of the first two.
    private const int Columns = 8;

    /// <summary>Parses <c>/proc/stat</c>; null if it is malformed. Waiting for I/O counts as idle.</summary>
    internal static CpuTicks? Parse(string stat)
    {
        string[] words = stat.Split('\n', 2)[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length <= Columns || words[0] != "cpu")
        {
            return null;
        }

        long[] ticks = new long[Columns];
        for (int i = 0; i < Columns; i++)
        {
            if (!long.TryParse(words[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out ticks[i]))
            {
                return null;
            }
        }

        long total = ticks.Sum();
        return new CpuTicks(total - ticks[3] - ticks[4], total);
    }

    /// <summary>The busy share of the time since an earlier reading; null if the counters have not advanced.</summary>
    internal int? PermilleSince(CpuTicks earlier) => Total > earlier.Total
        ? (int)Math.Clamp(1000 * (Busy - earlier.Busy) / (Total - earlier.Total), 0, 1000) : null;
}
