namespace Beamline.Facility;

/// <summary>A point on the sample, which is the unit square.</summary>
internal sealed record Position(double X, double Y)
{
    /// <summary>The centres of a square grid's cells, row by row.</summary>
    public static IEnumerable<Position> Grid(int side) => Enumerable.Range(0, side * side)
        .Select(i => new Position(((i % side) + 0.5) / side, ((i / side) + 0.5) / side));

    public double DistanceTo(Position other) => double.Hypot(X - other.X, Y - other.Y);
}
