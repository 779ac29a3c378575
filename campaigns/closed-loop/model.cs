/// <summary>A place on the sample, with its signal once it is measured.</summary>
internal sealed record Spot(double X, double Y, double Signal = 0)
{
    // Unlike Hypot, these operations round alike on every version of .NET, and so break ties alike.
    internal double DistanceTo(Spot other) =>
        Math.Sqrt(((X - other.X) * (X - other.X)) + ((Y - other.Y) * (Y - other.Y)));
}

/// <summary>What is known of the sample: each place is taken to be like the nearest measured one.</summary>
internal sealed record Model(Spot[] Spots)
{
    // The candidates for the next measurement are the cells of a raster with this side.
    private const int Side = 40;
    private const double SureEnough = 0.038;

    internal static Model Empty => new([]);

    /// <summary>The model with the measurements in a file of the microscope.</summary>
    internal Model Learn(string file) => new(
    [
        .. Spots,
        .. File.ReadLines(file).Select(line => Array.ConvertAll(line.Split(' '), double.Parse))
            .Select(words => new Spot(words[0], words[1], words[2])),
    ]);

    internal double Predict(Spot place) => Spots.MinBy(place.DistanceTo)!.Signal;

    /// <summary>The place about which the model has the most doubt; null if it is sure enough of all.</summary>
    internal Spot? Choose()
    {
        Spot best = Enumerable.Range(0, Side * Side)
            .Select(cell => new Spot(((cell % Side) + 0.5) / Side, ((cell / Side) + 0.5) / Side)).MaxBy(DoubtAt)!;
        return DoubtAt(best) > SureEnough ? best : null;
    }

    // Doubt is high far from all measurements, and much higher where the nearest ones disagree.
    private double DoubtAt(Spot place)
    {
        Spot[] nearest = [.. Spots.OrderBy(place.DistanceTo).Take(2)];
        return place.DistanceTo(nearest[0]) * (0.1 + Math.Sqrt(Math.Abs(nearest[0].Signal - nearest[1].Signal)));
    }
}
