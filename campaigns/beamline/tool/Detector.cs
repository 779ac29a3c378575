namespace Beamline;

/// <summary>Simulates the powder diffraction frames of one beamline.</summary>
/// <param name="Background">The mean count of a pixel between the rings.</param>
/// <param name="Signal">The count that the strongest ring adds.</param>
/// <param name="ReadNoise">The standard deviation of the Gaussian read-out noise.</param>
/// <param name="HotShare">The share of pixels that cosmic rays hit.</param>
internal sealed record Detector(double Background, double Signal, double ReadNoise, double HotShare)
{
    public const int SizePixels = 128;

    private const double FirstRingPixels = 24;
    private const double RingWidthPixels = 0.9;
    private const double MaxStrain = 0.02;

    // For each phase: the radius of each ring relative to the first, which the lattice fixes, and an invented height.
    private static readonly (double Radius, double Height)[][] s_rings =
    [
        [(1, 1), (1.155, 0.6), (1.633, 0.4), (1.915, 0.4)],
        [(1, 1), (1.414, 0.4), (1.732, 0.5), (2, 0.2)],
        [(0.943, 0.4), (1, 1), (1.067, 0.6), (1.374, 0.3), (1.633, 0.3)],
        [(1, 1), (1.633, 0.7), (1.915, 0.4), (2.309, 0.3)],
    ];

    /// <summary>The beamlines of the federated campaign, each limited by another kind of noise.</summary>
    public static IReadOnlyDictionary<string, Detector> Beamlines { get; } = new Dictionary<string, Detector>
    {
        ["north"] = new(Background: 2, Signal: 0.33, ReadNoise: 0, HotShare: 0),
        ["east"] = new(Background: 30, Signal: 2.2, ReadNoise: 8, HotShare: 0),
        ["west"] = new(Background: 8, Signal: 1.6, ReadNoise: 0, HotShare: 0.01),
    };

    /// <summary>Takes one frame; <paramref name="flux"/> is the beam's intensity relative to normal.</summary>
    public GreyImage Expose(Phase phase, Rng random, double flux = 1)
    {
        const int StepsPerPixel = 8;
        double first = FirstRingPixels * (1 + random.Between(-MaxStrain, MaxStrain));
        double[] mean = new double[SizePixels * StepsPerPixel];
        for (int step = 0; step < mean.Length; step++)
        {
            double radius = (double)step / StepsPerPixel;
            double rings = s_rings[(int)phase].Sum(
                ring => ring.Height * Math.Exp(-0.5 * Math.Pow((radius - (first * ring.Radius)) / RingWidthPixels, 2)));
            mean[step] = flux * (Background + (Signal * rings));
        }

        byte[] pixels = new byte[SizePixels * SizePixels];
        for (int i = 0; i < pixels.Length; i++)
        {
            double count = random.Poisson(mean[(int)(RadiusOf(i) * StepsPerPixel)]);
            count += ReadNoise > 0 ? ReadNoise * random.Normal() : 0;
            count += HotShare > 0 && random.Uniform() < HotShare ? random.Between(30, 100) : 0;
            pixels[i] = (byte)Math.Clamp(Math.Round(count), 0, byte.MaxValue);
        }

        return new GreyImage(SizePixels, pixels);
    }

    /// <summary>The distance of a pixel from the beam, in pixels.</summary>
    public static double RadiusOf(int pixel)
    {
        const double Centre = (SizePixels - 1) / 2.0;
        (double x, double y) = ((pixel % SizePixels) - Centre, (pixel / SizePixels) - Centre);
        return Math.Sqrt((x * x) + (y * y));
    }
}
