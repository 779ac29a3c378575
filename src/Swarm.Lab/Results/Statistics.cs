namespace Swarm.Lab.Results;

/// <summary>
/// Percentiles and confidence intervals. For very skewed values, an interval covers the true mean somewhat less often
/// than 95 %.
/// </summary>
internal static class Statistics
{
    // The interval of two values spans orders of magnitude.
    private const int MinRuns = 3;

    // The 97.5 % quantiles of Student's t distribution, from one degree of freedom.
    private static readonly double[] s_quantiles = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262];

    /// <summary>A percentile of ascending values, interpolated linearly; null if there are none.</summary>
    internal static double? Percentile(double[] sorted, double fraction)
    {
        double at = (sorted.Length - 1) * fraction;
        return sorted.Length == 0 ? null : double.Lerp(sorted[(int)at], sorted[(int)Math.Ceiling(at)], at - (int)at);
    }

    /// <summary>The mean with its 95 % confidence interval; null if there are no values.</summary>
    /// <param name="least">The smallest possible value, if any.</param>
    /// <param name="most">The largest possible value, if there is also a smallest.</param>
    internal static Estimate? Mean(IEnumerable<double> values, double? least = null, double? most = null)
    {
        double[] all = [.. values];
        if (all.Length < 2)
        {
            return all.Length == 0 ? null : new Estimate(all[0], null, 1);
        }

        double mean = all.Average();
        double variance = all.Sum(value => (value - mean) * (value - mean)) / (all.Length - 1);
        double margin = all.Min() == all.Max() ? 0 : Quantile(all.Length - 1) * Math.Sqrt(variance / all.Length);
        Estimate estimate = new(mean, margin, all.Length);
        return all.Length < MinRuns ? estimate
            : estimate with { Low = Shift(mean, -margin, least, most), High = Shift(mean, margin, least, most) };
    }

    // The delta method on the log scale, or the logit scale between two limits, so the result is a possible value.
    private static double Shift(double mean, double by, double? least, double? most)
    {
        if (by == 0 || least is not { } floor || mean <= floor || mean >= most)
        {
            return mean + by;
        }

        double above = mean - floor;
        return most - mean is not { } below ? floor + (above * Math.Exp(by / above))
            : floor + ((above + below) / (1 + (below / above * Math.Exp(-by * ((1 / above) + (1 / below))))));
    }

    // Beyond the table, the Cornish-Fisher expansion is exact to three decimals.
    private static double Quantile(int freedom) => freedom <= s_quantiles.Length
        ? s_quantiles[freedom - 1]
        : 1.959964 + (2.372272 / freedom) + (2.8225 / Math.Pow(freedom, 2)) + (2.55585 / Math.Pow(freedom, 3));
}
