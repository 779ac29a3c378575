namespace Swarm.Lab.Results;

/// <summary>Percentiles and confidence intervals.</summary>
internal static class Statistics
{
    // The 97.5 % quantiles of Student's t distribution, from one degree of freedom.
    private static readonly double[] s_quantiles = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262];

    /// <summary>A percentile of ascending values, interpolated linearly; null if there are none.</summary>
    internal static double? Percentile(double[] sorted, double fraction)
    {
        double at = (sorted.Length - 1) * fraction;
        return sorted.Length == 0 ? null : double.Lerp(sorted[(int)at], sorted[(int)Math.Ceiling(at)], at - (int)at);
    }

    /// <summary>The mean with its 95 % confidence interval; null if there are no values.</summary>
    internal static Estimate? Mean(IEnumerable<double> values)
    {
        double[] all = [.. values];
        if (all.Length < 2)
        {
            return all.Length == 0 ? null : new Estimate(all[0], null, 1);
        }

        double mean = all.Average();
        double variance = all.Sum(value => (value - mean) * (value - mean)) / (all.Length - 1);
        return new Estimate(mean, Quantile(all.Length - 1) * Math.Sqrt(variance / all.Length), all.Length);
    }

    // Beyond the table, the Cornish-Fisher expansion is exact to three decimals.
    private static double Quantile(int freedom) => freedom <= s_quantiles.Length
        ? s_quantiles[freedom - 1]
        : 1.959964 + (2.372272 / freedom) + (2.8225 / Math.Pow(freedom, 2)) + (2.55585 / Math.Pow(freedom, 3));
}
