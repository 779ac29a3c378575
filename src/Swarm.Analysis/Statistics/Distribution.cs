namespace Swarm.Analysis.Statistics;

/// <summary>
/// A summary of measurements. Percentiles are by nearest rank; all values are 0 without measurements.
/// </summary>
public readonly record struct Distribution(int Count, long Min, long Median, long P95, long Max, long Total)
{
    public long Mean => Count == 0 ? 0 : Total / Count;

    /// <summary>Summarizes the values, which it sorts.</summary>
    internal static Distribution Of(List<long> values)
    {
        if (values.Count == 0)
        {
            return default;
        }

        values.Sort();
        long At(int percent) => values[(int)(((values.Count * (long)percent) + 99) / 100) - 1];
        long total = 0;
        foreach (long value in values)
        {
            total = Saturating.Add(total, value);
        }

        return new Distribution(values.Count, values[0], At(50), At(95), values[^1], total);
    }
}
