namespace Microscopy;

/// <summary>
/// A fitted detector: the smoothing width, the weights of a square patch, and the probability threshold above which a
/// patch's centre counts as an atom.
/// </summary>
internal sealed record DetectorModel(double SigmaPixels, double Threshold, int RadiusPixels, double[] Weights)
{
    /// <summary>The bias added to the weighted patch.</summary>
    public required double Bias { get; init; }

    /// <summary>Mean cross-entropy on the training half after the fit.</summary>
    public required double FitLoss { get; init; }

    /// <summary>How many patches it was fitted on.</summary>
    public required int Patches { get; init; }

    /// <summary>The side of the patch, in pixels.</summary>
    public static int SideOf(int radiusPixels) => (2 * radiusPixels) + 1;
}
