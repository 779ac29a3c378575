using System.Text;
using Swarm.Analysis.Client;
using Swarm.Dashboard.Display;

namespace Swarm.Dashboard.Charts;

/// <summary>The geometry of CPU or memory over time, in a box that ends now.</summary>
/// <param name="SpanMicros">The time that the box covers.</param>
public sealed record UsagePlot(long SpanMicros)
{
    public const int Width = 1000;
    public const int Height = 100;

    private const long MinSpanMicros = 30_000_000;

    // A sample of zero stays visible, unlike a time without samples.
    private const double MinShare = 0.02;

    /// <summary>The plot that has room for all samples.</summary>
    public static UsagePlot Of(IEnumerable<UsageSample> samples) =>
        new(samples.Select(one => one.AgeMicros + one.LengthMicros).Append(MinSpanMicros).Max());

    /// <summary>The vertical position of a share of the maximum.</summary>
    public static string Level(double share) =>
        Format.Px(Height * (1 - (double.IsFinite(share) ? Math.Clamp(share, MinShare, 1) : MinShare)));

    /// <summary>The path of a step chart, which leaves out the times without samples.</summary>
    public string Area(IEnumerable<UsageSample> samples, Func<UsageSample, double> share)
    {
        StringBuilder path = new($"M0,{Height}");
        double end = 0;
        foreach (UsageSample sample in samples)
        {
            double start = At(sample.AgeMicros + sample.LengthMicros);
            if (start - end > 0.1)
            {
                path.Append($"V{Height}H{Format.Px(start)}");
            }

            end = At(sample.AgeMicros);
            path.Append($"V{Level(share(sample))}H{Format.Px(end)}");
        }

        return path.Append($"V{Height}Z").ToString();
    }

    private double At(long ageMicros) => Width * (1 - Math.Clamp((double)ageMicros / SpanMicros, 0, 1));
}
