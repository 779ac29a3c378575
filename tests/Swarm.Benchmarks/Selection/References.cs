using System.Globalization;
using Swarm.Simulation.Rivals;

namespace Swarm.Benchmarks.Selection;

/// <summary>
/// Compares Swarm with the published systems in virtual time, under the same seeds, delays and faults.
/// </summary>
internal static class References
{
    internal static void Measure(Predicate<string> isWanted, Figures figures, CancellationToken cancellationToken)
    {
        Dictionary<string, Compared> ours = [];
        foreach (Compared one in Comparison.Measure(harm => isWanted($"references.{harm}"), figures.Say))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (ours.Count == 0)
            {
                figures.Say(
                    $"{"virtual time",-16}{"",-10}{"complete %",12}{"lost",8}{"twice",8}{"select p50 ms",15}"
                    + $"{"p95 ms",10}{"idle s",8}");
            }

            ours.TryAdd(one.Harm, one);
            Add(one, figures);
            if (one.Contender == Contender.Pbft)
            {
                string name = $"selection.references.{one.Harm}";
                figures.Add($"{name}.latency_below_pbft", Below(ours[one.Harm], one, of => of.SelectionMillis), "%");
                figures.Add($"{name}.idle_below_pbft", Below(ours[one.Harm], one, of => of.IdleSeconds), "%");
            }
        }
    }

    private static void Add(Compared one, Figures figures)
    {
        string contender = one.Contender.ToString().ToLowerInvariant();
        (string Name, double Value, int Width, string Format)[] columns =
        [
            ("complete_percent", 100.0 * (one.Activities - one.Lost) / one.Activities, 12, "F2"),
            ("lost", one.Lost, 8, "F0"),
            ("twice", one.Twice, 8, "F0"),
            ("selection_p50_ms", Figures.Median(one.SelectionMillis), 15, "F1"),
            ("selection_p95_ms", Figures.Quantile(one.SelectionMillis, 0.95), 10, "F1"),
            ("idle_s", Figures.Median(one.IdleSeconds), 8, "F2"),
        ];
        figures.Say($"{one.Harm,-16}{contender,-10}" + string.Concat(columns.Select(
            column => column.Value.ToString(column.Format, CultureInfo.InvariantCulture).PadLeft(column.Width))));
        foreach ((string name, double value, _, _) in columns)
        {
            figures.Keep($"selection.references.{one.Harm}.{contender}.{name}", value);
        }
    }

    private static double Below(Compared ours, Compared pbft, Func<Compared, IReadOnlyList<double>> of) =>
        100 * (1 - (of(ours).Average() / of(pbft).Average()));
}
