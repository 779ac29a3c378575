namespace Swarm.Benchmarks.Objectives;

/// <summary>Prints and records the results of <see cref="ObjectivesBenchmark"/>.</summary>
internal sealed class ObjectivesTable(string[] policies, BenchmarkReport report)
{
    private static readonly (string Name, Func<BatchFigures, Optimum, double> Of)[] s_metrics =
    [
        ("overBestPct", (one, optimum) => 100 * ((one.Makespan / optimum.Best) - 1)),
        ("overBoundPct", (one, optimum) => 100 * ((one.Makespan / optimum.Bound) - 1)),
        ("utilisationPct", (one, _) => 100 * one.Utilisation),
        ("jobsPerHour", (one, _) => one.Throughput),
        ("meanWaitS", (one, _) => one.MeanWait),
        ("longestWaitS", (one, _) => one.LongestWait),
        ("worstUserPct", (one, _) => 100 * one.WorstSlowdown),
    ];

    private readonly List<(string Row, IReadOnlyList<BatchFigures> Figures, Optimum Optimum)> _instances = [];

    internal void Add(string row, IReadOnlyList<BatchFigures> figures, Optimum optimum)
    {
        if (_instances.Count == 0)
        {
            report.WriteLine("Makespan over the best of OR-Tools, in percent. After swarm: weighted, by objective.");
            report.WriteLine(Line("workload.jobs", ["proven", .. policies], 12));
        }

        _instances.Add((row, figures, optimum));
    }

    internal void WriteRow(string row)
    {
        Optimum[] optima = [.. _instances.Where(one => one.Row == row).Select(one => one.Optimum)];
        report.WriteLine(Line(
            row,
            [
                $"{optima.Count(one => one.Bound >= one.Best)} of {optima.Length}",
                .. Enumerable.Range(0, policies.Length).Select(policy => Mean(row, policy, s_metrics[0])),
            ],
            12));
    }

    internal void WriteSummary()
    {
        if (_instances.Count == 0)
        {
            return;
        }

        report.WriteLine($"Means of {_instances.Count} instances:");
        report.WriteLine(Line("policy", s_metrics.Select(metric => metric.Name), 15));
        for (int policy = 0; policy < policies.Length; policy++)
        {
            report.WriteLine(Line(policies[policy], s_metrics.Select(metric => Mean("all", policy, metric)), 15));
        }

        int makespan = Array.IndexOf(policies, "makespan");
        report.Add(
            "objectives.all.makespan.worstOverBestPct",
            _instances.Max(one => s_metrics[0].Of(one.Figures[makespan], one.Optimum)),
            "%");
        report.Add("objectives.all.proven", _instances.Count(one => one.Optimum.Bound >= one.Optimum.Best), "optima");
    }

    private static string Line(string first, IEnumerable<string> cells, int width) =>
        $"  {first,-18}{string.Concat(cells.Select(cell => cell.PadLeft(width)))}";

    private string Mean(string row, int policy, (string Name, Func<BatchFigures, Optimum, double> Of) metric)
    {
        double mean = _instances.Where(one => row == "all" || one.Row == row)
            .Average(one => metric.Of(one.Figures[policy], one.Optimum));
        report.Record($"objectives.{row}.{policies[policy]}.{metric.Name}", mean);
        return FormattableString.Invariant($"{mean:0.0}");
    }
}
