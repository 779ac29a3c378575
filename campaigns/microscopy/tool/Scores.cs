namespace Microscopy;

/// <summary>A detector's scores on held-out pictures, each rounded to six decimal places.</summary>
/// <param name="Precision">The fraction of detections that are atoms.</param>
/// <param name="Recall">The fraction of atoms that were detected.</param>
/// <param name="F1">The harmonic mean of precision and recall.</param>
/// <param name="Loss1">The mean distance of detections from their atoms, in pixels; see <see cref="Of"/>.</param>
/// <param name="Loss2">The root mean square of that distance, which penalizes large errors more.</param>
internal sealed record Scores(double Precision, double Recall, double F1, double Loss1, double Loss2)
{
    /// <summary>
    /// Computes the scores over all pictures. The losses charge a miss or a false positive the maximum matching
    /// distance: the optimal sub-pattern assignment metric of order 1 and 2 (Schuhmacher, Vo and Vo, 2008), per atom
    /// found, missed or false.
    /// </summary>
    public static Scores Of(IReadOnlyList<Matching> matchings)
    {
        double[] distances = [.. matchings.SelectMany(m => m.Pairs).Select(p => p.Atom.DistanceTo(p.Found))];
        double hits = distances.Length;
        double missed = matchings.Sum(m => m.Missed.Count), wrong = matchings.Sum(m => m.False.Count);
        double charged = missed + wrong, all = hits + charged;
        double loss1 = (distances.Sum() + (charged * Matching.ReachPixels)) / all;
        double squares = distances.Sum(d => d * d) + (charged * Matching.ReachPixels * Matching.ReachPixels);
        return new Scores(
            Share(hits, hits + wrong),
            Share(hits, hits + missed),
            Share(2 * hits, (2 * hits) + charged),
            Math.Round(loss1, 6),
            Math.Round(Math.Sqrt(squares / all), 6));
    }

    /// <summary>The loss to minimize, selected by its command-line name.</summary>
    public double By(string metric) => metric switch
    {
        "loss_1" => Loss1,
        "loss_2" => Loss2,
        _ => throw new UsageException($"--metric takes loss_1 or loss_2, not '{metric}'"),
    };

    private static double Share(double part, double whole) => whole > 0 ? Math.Round(part / whole, 6) : 0;
}
