using System.Globalization;

namespace Swarm.Lab.Nodes;

/// <summary>The ticks of some cores since the host started.</summary>
/// <param name="Stolen">Those in which a hypervisor ran another machine.</param>
internal readonly record struct CpuTimes(long Total, long Idle, long Stolen)
{
    /// <summary>Reads the lines of <c>/proc/stat</c>.</summary>
    /// <param name="affinity">The cores that count, as a mask; those above 63 follow its last bit.</param>
    internal static CpuTimes Parse(IEnumerable<string> lines, long affinity)
    {
        long[][] cores =
        [
            .. lines.Where(line => line is ['c', 'p', 'u', not ' ', ..])
                .Select(line => line[3..].Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(field => long.Parse(field, CultureInfo.InvariantCulture)).ToArray())
                .Where(core => core.Length > 8 && ((affinity >> (int)Math.Min(core[0], 63)) & 1) == 1),
        ];
        return new(cores.Sum(one => one[1..9].Sum()), cores.Sum(one => one[4] + one[5]), cores.Sum(one => one[8]));
    }

    /// <summary>Whether less than a tenth of the time since then was idle, or more than a tenth was stolen.</summary>
    internal bool IsOverloadedSince(CpuTimes before) =>
        10 * (Idle - before.Idle) < Total - before.Total || 10 * (Stolen - before.Stolen) > Total - before.Total;
}
