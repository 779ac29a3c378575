namespace Microscopy;

/// <summary>The matching of a detector's detections to a picture's atoms: pairs, misses and false positives.</summary>
internal sealed record Matching(
    IReadOnlyList<(Point Atom, Point Found)> Pairs, IReadOnlyList<Point> Missed, IReadOnlyList<Point> False)
{
    /// <summary>
    /// The maximum distance of a detection from its atom, in pixels: under half the distance between atoms.
    /// </summary>
    public const double ReachPixels = 3.5;

    // Atoms and detections this close to the edge are only partly visible, so they are not scored.
    private const double EdgePixels = 14;

    /// <summary>Whether an atom is within the matching distance of a point.</summary>
    public static bool IsNearAny(IReadOnlyList<Atom> atoms, Point place) =>
        atoms.Any(a => a.At.DistanceTo(place) <= ReachPixels);

    /// <summary>Pairs detections with atoms, the closest pair first; each is used once.</summary>
    public static Matching Of(IReadOnlyList<Atom> atoms, IReadOnlyList<Point> found, int sizePixels)
    {
        var closestFirst =
            from a in Enumerable.Range(0, atoms.Count)
            from f in Enumerable.Range(0, found.Count)
            where Math.Abs(atoms[a].X - found[f].X) <= ReachPixels
            let distance = atoms[a].At.DistanceTo(found[f])
            where distance <= ReachPixels
            orderby distance, a, f
            select (Atom: a, Find: f);

        var findOf = new Dictionary<int, int>();
        var used = new HashSet<int>();
        foreach ((int atom, int find) in closestFirst)
        {
            if (!used.Contains(find) && findOf.TryAdd(atom, find))
            {
                used.Add(find);
            }
        }

        return new Matching(
            [.. findOf.OrderBy(p => p.Key).Select(p => (atoms[p.Key].At, found[p.Value])).Where(p => IsJudged(p.At))],
            [.. atoms.Where((_, a) => !findOf.ContainsKey(a)).Select(a => a.At).Where(IsJudged)],
            [.. found.Where((_, f) => !used.Contains(f)).Where(IsJudged)]);

        bool IsJudged(Point place) =>
            Math.Min(place.X, place.Y) >= EdgePixels && Math.Max(place.X, place.Y) <= sizePixels - 1 - EdgePixels;
    }
}
