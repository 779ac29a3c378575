using System.Diagnostics;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Evaluation;
using Swarm.Overlay.Matrices;
using Swarm.Overlay.Search;
using Swarm.Simulation.Overlays;

namespace Swarm.Benchmarks.Overlay;

/// <summary>
/// Compares overlay diameters with the lower bound, in one thread: the published builders, and Swarm's search after
/// fixed numbers of moves, with its run time.
/// </summary>
internal static class OverlayBenchmark
{
    private static readonly int[] s_swarms = [20, 100];
    private static readonly string[] s_published = ["random", "nearest", "mixed", "chord", "perigee", "dgro-dqn"];

    internal static void Run(BenchmarkReport figures, string? folder, CancellationToken ct)
    {
        WarmUp();
        DirectedBaselines.Run(figures);
        figures.WriteLine("");
        figures.WriteLine(
            "ratios to the lower bound, diameters where the aim is one; means of some draws, (the worst)");
        figures.WriteLine(
            $"  {"instance",-32} {"random",7} {"1 near",7} {"mixed",7} {"chord",7} {"perigee",7} {"dqn",7}"
            + "  ours");
        List<double[]> shorter = [];
        foreach (OverlayInstance instance in OverlayInstances.All(folder))
        {
            ct.ThrowIfCancellationRequested();
            shorter.Add(Measure(instance, figures));
        }

        for (int at = 0; at < s_published.Length; at++)
        {
            figures.WriteLine(FormattableString.Invariant(
                $"  ours is {shorter.Min(of => of[at]):0 %} to {shorter.Max(of => of[at]):0 %} shorter than ")
                + s_published[at]);
        }

        figures.WriteLine("");
        Churn(figures, folder);
        figures.WriteLine("");
        figures.WriteLine("whole swarms at 17 sites, in virtual time");
        foreach (int agents in s_swarms)
        {
            ct.ThrowIfCancellationRequested();
            OverlayCommand.Measure(agents, 1, figures.Add);
        }
    }

    // Returns how much shorter Swarm's diameter is than each published builder's, as a fraction of the latter.
    private static double[] Measure(OverlayInstance instance, BenchmarkReport figures)
    {
        List<double[]> published = [];
        List<(double Value, double Seconds)[]> ours = [];
        for (ulong seed = 1; seed <= (ulong)instance.Draws; seed++)
        {
            LatencyMatrix latencies = instance.Draw(seed);
            double bound = instance.IsAbsolute ? 1 : LatencyBound.Of(latencies, 2 * instance.Rings);
            ulong drawn = seed;
            published.Add([.. s_published
                .Select(name => OverlayBuilders.All(0).Single(builder => builder.Name == name))
                .Select(builder => builder.Build(latencies, instance.Rings, new Rng(drawn)).Graph)
                .Select(graph => graph.Diameter().Latency / bound)]);
            ours.Add([.. Search(instance, latencies, bound, seed)]);
        }

        string line = $"  {instance.Title,-32}";
        for (int at = 0; at < s_published.Length; at++)
        {
            double mean = published.Average(values => values[at]);
            figures.Record($"overlay.{instance.Name}.{s_published[at].Replace('-', '_')}", mean);
            line += FormattableString.Invariant($" {mean,7:0.000}");
        }

        for (int at = 0; at < instance.Budgets.Count; at++)
        {
            line += " " + FormatBudget(instance, at, [.. ours.Select(values => values[at])], figures);
        }

        figures.WriteLine(line);
        double best = ours.Average(values => values[^1].Value);
        return [.. s_published.Select((_, at) => 1 - (best / published.Average(values => values[at])))];
    }

    private static string FormatBudget(
        OverlayInstance instance, int budget, IReadOnlyList<(double Value, double Seconds)> all,
        BenchmarkReport figures)
    {
        (int steps, double aim, double within) = instance.Budgets[budget];
        double mean = all.Average(one => one.Value);
        double worst = all.Max(one => one.Value);
        double seconds = all.Max(one => one.Seconds);
        figures.Record($"overlay.{instance.Name}.search{steps}", mean);
        figures.Record($"overlay.{instance.Name}.search{steps}_worst", worst);
        figures.Record($"overlay.{instance.Name}.search{steps}_seconds", seconds);
        string verdict = mean <= aim && seconds <= within ? "met" : "MISSED";
        string target = double.IsNaN(aim) ? "" : FormattableString.Invariant($", aim {aim} in {within} s {verdict}");
        string found = FormattableString.Invariant($"{mean:0.000} ({worst:0.000}) in {seconds:0.00} s");
        return FormattableString.Invariant($"| {found}, {steps:N0} moves{target}");
    }

    // The time includes the bound, the initial rings and the search.
    private static IEnumerable<(double Value, double Seconds)> Search(
        OverlayInstance instance, LatencyMatrix latencies, double bound, ulong seed)
    {
        long began = Stopwatch.GetTimestamp();
        RingSearch search = SearchBuilder.Begin(latencies, instance.Rings, new Rng(seed));
        int done = 0;
        foreach ((int steps, _, _) in instance.Budgets)
        {
            search.Run(steps - done);
            done = steps;
            yield return (search.Diameter / bound, Stopwatch.GetElapsedTime(began).TotalSeconds);
        }
    }

    private static void Churn(BenchmarkReport figures, string? folder)
    {
        (string name, LatencyTable sites) = OverlayInstances.Sites(folder);
        figures.WriteLine($"{name} N=102 K=4 when members change, mean of 5 (the worst)");
        List<OverlayChurnRow> rows = [];
        int survived = 0;
        for (ulong seed = 1; seed <= 5; seed++)
        {
            LatencyMatrix latencies = LatencySampler.Resize(sites, 102, new Rng(seed)).Latencies;
            rows.AddRange(new OverlayChurn(latencies, 4, TimeProvider.System).Run(20_000, seed));
            RingSearch search = SearchBuilder.Begin(latencies, 4, new Rng(seed));
            search.Run(20_000);
            survived += OverlayChurn.Survived(search.Best.ToGraph(latencies), 20, new Rng(seed));
        }

        foreach (IGrouping<string, OverlayChurnRow> change in rows.GroupBy(row => row.Change))
        {
            figures.Record($"overlay.churn.{change.Key[1..3]}.at_once", change.Average(row => row.AtOnce));
            figures.Record($"overlay.churn.{change.Key[1..3]}.searched", change.Average(row => row.Searched));
            figures.WriteLine($"  {change.Key,-12} at once {Spread(change.Select(row => row.AtOnce))}, searched "
                + Spread(change.Select(row => row.Searched))
                + FormattableString.Invariant($" in {change.Max(row => row.Took).TotalSeconds:0.00} s"));
        }

        figures.Record("overlay.churn.connected_trials", survived);
        figures.WriteLine($"  20 % fail    all survivors connected in {survived} of 100 trials");
    }

    private static string Spread(IEnumerable<double> ratios) =>
        FormattableString.Invariant($"{ratios.Average():0.000} ({ratios.Max():0.000})");

    private static void WarmUp()
    {
        Rng rng = new(1);
        LatencyMatrix latencies = new(120, (_, _) => 1 + (int)rng.Below(10_000));
        foreach (IOverlayBuilder builder in OverlayBuilders.All(20_000))
        {
            builder.Build(latencies, 4, rng);
        }
    }
}
