using System.Text;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Charts;

/// <summary>The mean number of intervals that overlap each of a fixed number of bins of a time window.</summary>
public sealed class Occupancy(TimeWindow window)
{
    public const int Bins = 240;

    // Differences between neighbouring bins, so that adding an interval takes constant time.
    private readonly double[] _steps = new double[Bins + 2];

    public void Add(long fromMicros, long toMicros)
    {
        if (toMicros > fromMicros)
        {
            Step(fromMicros, 1);
            Step(toMicros, -1);
        }
    }

    /// <summary>The value of each bin, optionally on top of others.</summary>
    public double[] Means(double[]? below = null)
    {
        double[] means = new double[Bins];
        double sum = 0;
        for (int bin = 0; bin < Bins; bin++)
        {
            sum += _steps[bin];
            means[bin] = Math.Round(sum, 6) + (below?[bin] ?? 0);
        }

        return means;
    }

    /// <summary>The path of a step chart in a box that is <see cref="Bins"/> wide and 100 high.</summary>
    public static string Area(double[] values, double maximum)
    {
        StringBuilder path = new("M0,100");
        string level = "100";
        for (int bin = 0; bin < Bins; bin++)
        {
            string next = Format.Px(values[bin] > 0 ? Math.Min(98, 100 - (100 * values[bin] / maximum)) : 100);
            if (next != level)
            {
                path.Append($"H{bin}V{level = next}");
            }
        }

        return path.Append($"H{Bins}V100Z").ToString();
    }

    private void Step(long micros, int change)
    {
        double position = window.At(micros) * Bins;
        int bin = (int)position;
        _steps[bin] += change * (1 - (position - bin));
        _steps[bin + 1] += change * (position - bin);
    }
}
