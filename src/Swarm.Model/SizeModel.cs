namespace Swarm.Model;

/// <summary>
/// Predicts the run time or the peak memory of a run from the size of its input: a robust line through earlier runs,
/// with a range from their distances to it. It uses only integers, so all agents compute the same figures.
/// </summary>
/// <remarks>Replay depends on it: a change to its results is a new replicated rule.</remarks>
internal sealed class SizeModel
{
    // 128 TiB, or four years in microseconds. A slope times a size then fits into 127 bits.
    private const long MaxFigure = 1L << 47;
    private const int SlopeBits = 32;

    // Five median deviations are about 3.5 standard deviations.
    private const int OutlierDeviations = 5;

    // A line says nothing about inputs that are larger than all it has seen by more than this factor.
    private const int MaxExtrapolation = 4;

    private readonly Fit _anySize;
    private readonly Fit? _bySize;

    private SizeModel(Sample[] samples)
    {
        Samples = samples;
        _anySize = new Fit(Array.ConvertAll(samples, one => one with { InputBytes = 0 }));
        Sample[] sized = Array.FindAll(samples, one => one.InputBytes > 0);
        _bySize = sized.Length == 0 ? null : new Fit(sized);
    }

    /// <summary>The runs that it was made from.</summary>
    internal IReadOnlyList<Sample> Samples { get; }

    /// <summary>Whether the largest input so far needs at least 1.5 times as much as the smallest.</summary>
    internal bool Grows => _bySize is { Line: var line } fit && AreApart(line.At(fit.Smallest), line.At(fit.Largest));

    /// <summary>Whether a figure is at least 1.5 times another, so that more than noise lies between them.</summary>
    internal static bool AreApart(long smaller, long larger) => 2 * (Int128)larger >= 3 * (Int128)Math.Max(1, smaller);

    /// <summary>The model of some runs; null if there are none.</summary>
    internal static SizeModel? Of(IEnumerable<Sample> samples) =>
        samples.Select(one => one with { InputBytes = Bounded(one.InputBytes), Value = Bounded(one.Value) }).ToArray()
            is [_, ..] some ? new SizeModel(some) : null;

    /// <summary>The prediction for an input. A size of 0 is unknown, and gets the figures of all runs.</summary>
    internal Estimate At(long inputBytes) => inputBytes > 0 && _bySize is not null
        ? _bySize.At(Bounded(inputBytes)) : _anySize.At(0) with { IsGuess = inputBytes > 0 };

    /// <summary>Only the expected value of that prediction, which costs less.</summary>
    internal long ExpectedAt(long inputBytes) =>
        (inputBytes > 0 ? _bySize ?? _anySize : _anySize).Line.At(Bounded(inputBytes));

    private static long Bounded(Int128 figure) => (long)Int128.Clamp(figure, 0, MaxFigure);

    private static T Median<T>(IEnumerable<T> values)
    {
        T[] sorted = [.. values];
        Array.Sort(sorted);
        return sorted[(sorted.Length - 1) / 2];
    }

    /// <summary>One run.</summary>
    /// <param name="InputBytes">The size of its inputs; 0 if that is unknown, or if it has none.</param>
    /// <param name="Value">Its run time or its peak memory.</param>
    /// <param name="IsLowerBound">Whether it was killed at that value, and so needed more.</param>
    internal readonly record struct Sample(long InputBytes, long Value, bool IsLowerBound = false);

    /// <summary>A prediction.</summary>
    /// <param name="Runs">The number of runs behind it.</param>
    /// <param name="Expected">The value on the line.</param>
    internal readonly record struct Estimate(int Runs, long Expected)
    {
        /// <summary>The 95th percentile of the runs so far, or their maximum if there are fewer than 39.</summary>
        internal long Seen { get; init; }

        /// <summary>The lower end of the range, which is wider with few runs and outside the sizes so far.</summary>
        internal long Low { get; init; }

        /// <summary>The upper end of that range.</summary>
        internal long High { get; init; }

        /// <summary>That end before it is widened for few runs.</summary>
        internal long Top { get; init; }

        /// <summary>The value above which a run is an outlier. Earlier outliers do not raise it.</summary>
        internal long Outlier { get; init; }

        /// <summary>Whether it is only a guess, because no earlier input is known to be nearly as large.</summary>
        internal bool IsGuess { get; init; }
    }

    private readonly record struct Ratio(long Above, long Below) : IComparable<Ratio>
    {
        internal Ratio AtLeastOne => Above >= Below ? this : new(Below, Above);

        public int CompareTo(Ratio other) => ((Int128)Above * other.Below).CompareTo((Int128)other.Above * Below);

        internal static Ratio Of(long above, long below) => new(Math.Max(1, above), Math.Max(1, below));

        internal long Scale(long value) => Bounded((Int128)value * Above / Below);
    }

    /// <summary>A line, whose slope is the growth for each byte with <see cref="SlopeBits"/> binary places.</summary>
    private readonly record struct Line(long Base, Int128 Slope)
    {
        internal long At(long size) => Bounded(Base + ((Slope * size) >> SlopeBits));

        // Theil's abbreviated method: the median slope between each run of the smaller half and one of the larger.
        internal static Line Through(Sample[] bySize)
        {
            Line flat = new(Median(bySize.Select(one => one.Value)), 0);
            int half = (bySize.Length + 1) / 2;

            // The slope between two inputs of nearly one size is mostly noise.
            Int128[] slopes =
            [
                .. from pair in bySize.Zip(bySize.Skip(half))
                   where AreApart(pair.First.InputBytes, pair.Second.InputBytes)
                   select SlopeOf(pair.Second.Value - pair.First.Value, pair.Second.InputBytes - pair.First.InputBytes),
            ];
            if (slopes.Length == 0 || Median(slopes) is var slope && slope <= 0)
            {
                return flat;
            }

            // The noise of a large run can exceed the whole value of a small one, so the small ones set the base.
            long start = Median(bySize.Take(half).Select(one => one.Value - new Line(0, slope).At(one.InputBytes)));
            Line line = start >= 0 ? new(start, slope)
                : new(0, Median(bySize.Select(one => SlopeOf(one.Value, one.InputBytes))));
            return line.Misfit(bySize) < flat.Misfit(bySize) ? line : flat;
        }

        private static Int128 SlopeOf(long value, long size) => ((Int128)value << SlopeBits) / size;

        // Each run adds at most 1000, so that an outlier does not decide.
        private long Misfit(Sample[] samples)
        {
            long sum = 0;
            foreach (Sample one in samples)
            {
                long expected = At(one.InputBytes);
                sum += 1000 * Math.Abs(one.Value - expected) / Math.Max(1, Math.Max(one.Value, expected));
            }

            return sum;
        }
    }

    /// <summary>A line with the spread of the runs around it.</summary>
    private sealed class Fit
    {
        private readonly int _runs;
        private readonly Ratio _low;
        private readonly Ratio _high;
        private readonly Ratio _deviation;

        internal Fit(Sample[] samples)
        {
            Array.Sort(samples, (one, other) => (one.InputBytes, one.Value).CompareTo((other.InputBytes, other.Value)));
            Sample[] exact = Array.FindAll(samples, one => !one.IsLowerBound);
            Line = Line.Through(exact.Length > 0 ? exact : samples);
            if (exact.Length > 0 && exact.Length < samples.Length)
            {
                // A lower bound below the line tells nothing new.
                samples = Array.FindAll(samples, one => !one.IsLowerBound || one.Value > Line.At(one.InputBytes));
                Line = Line.Through(samples);
            }

            Ratio[] ratios = Array.ConvertAll(samples, one => Ratio.Of(one.Value, Line.At(one.InputBytes)));
            Array.Sort(ratios);
            int rank = (int)Math.Min(ratios.Length, ((95L * (ratios.Length + 1)) + 99) / 100);
            (_runs, _low, _high) = (ratios.Length, ratios[^rank], ratios[rank - 1]);
            _deviation = Median(ratios.Select(ratio => ratio.AtLeastOne));
            (Smallest, Largest) = (samples[0].InputBytes, samples[^1].InputBytes);
        }

        internal Line Line { get; }

        internal long Smallest { get; }

        internal long Largest { get; }

        internal Estimate At(long size)
        {
            // Outside the sizes so far, the value may be anything from constant to proportional.
            long edge = Math.Clamp(size, Smallest, Largest);
            (long near, long expected) = (Line.At(edge), Line.At(size));
            long proportional = Ratio.Of(size, edge).Scale(near);
            (long least, long most) = (Math.Min(near, proportional), Math.Max(1, Math.Max(near, proportional)));
            long outlier = most;
            for (int i = 0; i < OutlierDeviations; i++)
            {
                outlier = _deviation.Scale(outlier);
            }

            return new Estimate(_runs, expected)
            {
                Seen = _high.Scale(Math.Max(1, expected)),
                Low = Math.Min(expected, Ratio.Of(_runs, _runs + 2).Scale(_low.Scale(least))),
                High = Math.Max(expected, Ratio.Of(_runs + 2, _runs).Scale(_high.Scale(most))),
                Top = _high.Scale(most),
                Outlier = Math.Max(2 * most, outlier),
                IsGuess = size > MaxExtrapolation * Largest,
            };
        }
    }
}
