namespace Beamline.Facility;

/// <summary>The simulated sample: one irregular inclusion in a matrix of another phase.</summary>
internal static class Sample
{
    public const Phase Matrix = Phase.FaceCentredCubic;
    public const Phase Inclusion = Phase.BodyCentredCubic;

    public static bool IsInclusion(Position at)
    {
        (double x, double y) = (at.X - 0.58, at.Y - 0.44);
        double angle = Math.Atan2(y, x);
        return double.Hypot(x, y) < 0.25 + (0.06 * Math.Sin((2 * angle) + 1)) + (0.035 * Math.Cos(3 * angle));
    }

    /// <summary>The intersection over union of the true inclusion and a reconstructed one.</summary>
    public static double OverlapWith(PhaseMap map)
    {
        (bool True, bool Found)[] cells = [.. Position.Grid(100).Select(at => (IsInclusion(at), map.IsInclusion(at)))];
        return (double)cells.Count(cell => cell.True && cell.Found) / cells.Count(cell => cell.True || cell.Found);
    }
}
