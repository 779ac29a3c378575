using System.Text.Json.Serialization;

namespace Microscopy;

/// <summary>A position in a picture, in pixels from the centre of the top left pixel.</summary>
internal readonly record struct Point(double X, double Y)
{
    /// <summary>The distance to another point, in pixels.</summary>
    public double DistanceTo(Point other) =>
        Math.Sqrt(((X - other.X) * (X - other.X)) + ((Y - other.Y) * (Y - other.Y)));
}

/// <summary>The kind of atom on a lattice site.</summary>
internal enum AtomKind
{
    /// <summary>The heavier of the crystal's two elements.</summary>
    Heavy,

    /// <summary>The lighter of the crystal's two elements.</summary>
    Light,

    /// <summary>A foreign element: a defect.</summary>
    Substitution,
}

/// <summary>An atom and its position.</summary>
internal readonly record struct Atom(double X, double Y, AtomKind Kind)
{
    /// <summary>The atom's position.</summary>
    [JsonIgnore]
    public Point At => new(X, Y);
}
