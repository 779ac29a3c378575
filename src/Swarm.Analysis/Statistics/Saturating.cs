namespace Swarm.Analysis.Statistics;

/// <summary>Adds figures that agents report, which may have any size.</summary>
internal static class Saturating
{
    internal static long Add(long total, long value) =>
        value <= 0 ? total : value > long.MaxValue - total ? long.MaxValue : total + value;
}
