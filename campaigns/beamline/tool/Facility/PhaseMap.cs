namespace Beamline.Facility;

/// <summary>
/// Reconstructs the sample from scattered measurements by Gaussian process regression, with +1 for the inclusion and
/// -1 for the matrix.
/// </summary>
internal sealed class PhaseMap
{
    private const double LengthScale = 0.2;
    private const double NoiseVariance = 0.05;

    // Unmeasured regions are more likely matrix than inclusion.
    private const double PriorMean = -0.6;

    private readonly Position[] _measured;
    private readonly double[][] _cholesky;
    private readonly double[] _whitened;

    public PhaseMap(IReadOnlyList<Measurement> measurements)
    {
        _measured = [.. measurements.Select(measurement => measurement.At)];
        _cholesky = new double[_measured.Length][];
        for (int i = 0; i < _measured.Length; i++)
        {
            double[] row = Solve(Covariances(_measured[i])[..i]);
            _cholesky[i] = [.. row, Math.Sqrt(1 + NoiseVariance - Dot(row, row))];
        }

        _whitened = Solve([.. measurements.Select(measurement => (2 * measurement.Inclusion) - 1 - PriorMean)]);
    }

    public bool IsInclusion(Position at) => Predict(at).Mean > 0;

    /// <summary>The position that is both uncertain and near the boundary (the straddle heuristic).</summary>
    public Position MostInformative() => Position.Grid(41).MaxBy(at =>
    {
        (double mean, double deviation) = Predict(at);
        return (1.5 * deviation) - Math.Abs(mean);
    })!;

    private (double Mean, double Deviation) Predict(Position at)
    {
        double[] weights = Solve(Covariances(at));
        return (PriorMean + Dot(weights, _whitened), Math.Sqrt(Math.Max(0, 1 - Dot(weights, weights))));
    }

    private double[] Covariances(Position at) =>
        [.. _measured.Select(other => Math.Exp(-0.5 * Math.Pow(at.DistanceTo(other) / LengthScale, 2)))];

    // Forward substitution with the leading rows of the Cholesky factor.
    private double[] Solve(double[] right)
    {
        double[] solution = new double[right.Length];
        for (int i = 0; i < right.Length; i++)
        {
            solution[i] = (right[i] - Dot(_cholesky[i].AsSpan(0, i), solution)) / _cholesky[i][i];
        }

        return solution;
    }

    private static double Dot(ReadOnlySpan<double> left, ReadOnlySpan<double> right)
    {
        double sum = 0;
        for (int i = 0; i < left.Length; i++)
        {
            sum += left[i] * right[i];
        }

        return sum;
    }
}
