namespace Swarm.Lab.Reports;

/// <summary>The plots that show each case as a curve.</summary>
internal static class TimePlots
{
    private const int Samples = 240;

    // The latency that a logarithmic axis shows for zero.
    private const double LeastSeconds = 1e-4;

    internal static IEnumerable<Figure> Of(ExperimentResult result)
    {
        CaseResult[] cases = [.. result.Cases.Where(one => one.ValidRuns.Any(run => run.Jobs > 0))];

        // Too many curves are split into plots of equal size.
        int panels = (cases.Length + Plot.MaxSeries - 1) / Plot.MaxSeries;
        int size = panels == 0 ? 1 : (cases.Length + panels - 1) / panels;

        // Cases that share the first parameter are compared with each other, so they get a plot together.
        int[] groups = [.. cases.CountBy(one => one.Parameters is [var first, ..] ? first.Value : "")
            .Select(group => group.Value).Distinct()];
        size = panels > 1 && groups is [> 1 and <= Plot.MaxSeries and int alike] ? alike : size;
        foreach ((int i, CaseResult[] panel) in cases.Chunk(size).Index())
        {
            string suffix = panels > 1 ? $"-{i + 1}" : "";
            yield return Figure.Of(
                $"completion{suffix}",
                "Jobs completed over time: the mean over seeds with its 95 % confidence band.",
                OverTime(panel, _ => Axis.Linear("Jobs completed (%)", 100), Completion, Interval));
            if (panel.SelectMany(one => one.ValidRuns).Any(run => run.Membership.Count > 0))
            {
                yield return Figure.Of(
                    $"membership{suffix}",
                    "Agents in the view over time: the mean and the range over seeds.",
                    OverTime(
                        panel, runs => Axis.Linear("Agents in the view", runs.Max(run => run.Agents)), Members, Range));
            }

            yield return Figure.Of(
                $"selection{suffix}",
                "The distribution of selection latency, from ready to assigned, over the attempts of all seeds.",
                Distribution(panel));
        }
    }

    private static Func<double, double> Completion(RunRecord run)
    {
        double[] times = JobHistory.CompletionSeconds(run);
        return time => 100.0 * times.Count(completed => completed <= time) / run.Jobs;
    }

    private static Func<double, double> Members(RunRecord run) =>
        time => run.Agents + run.Membership.Where(one => one.Seconds <= time).Sum(one => one.IsMember ? 1 : -1);

    private static (double Low, double High) Interval(double[] values)
    {
        Estimate estimate = Statistics.Mean(values, 0, 100)!;
        return (estimate.Low ?? estimate.Mean, estimate.High ?? estimate.Mean);
    }

    private static (double Low, double High) Range(double[] values) => (values.Min(), values.Max());

    private static Plot OverTime(
        CaseResult[] cases, Func<RunRecord[], Axis> axisOf, Func<RunRecord, Func<double, double>> curveOf,
        Func<double[], (double Low, double High)> bandOf)
    {
        RunRecord[] runs = [.. cases.SelectMany(one => one.ValidRuns)];
        Plot plot =
            new(Axis.Linear("Time since the first submission (s)", runs.Max(run => run.EndSeconds)), axisOf(runs));
        foreach ((int series, CaseResult one) in cases.Index())
        {
            Func<double, double>[] curves = [.. one.ValidRuns.Select(curveOf)];
            double end = one.ValidRuns.Max(run => run.EndSeconds);
            (double Time, double[] Values)[] points =
            [
                .. from sample in Enumerable.Range(0, Samples + 1)
                   let time = end * sample / Samples
                   select (time, curves.Select(curve => curve(time)).ToArray()),
            ];
            plot.AddBand(
                [.. from at in points let band = bandOf(at.Values) select (at.Time, band.Low, band.High)], series);
            plot.AddLine(points.Select(at => (at.Time, at.Values.Average())), series);
            AddLegend(plot, cases, series);
        }

        // The same fault of several cases and seeds is marked once.
        foreach (var same in runs.SelectMany(run => run.Faults)
            .GroupBy(fault => (fault.Kind, Math.Round(fault.BeginSeconds), Math.Round(fault.EndSeconds ?? -1)))
            .OrderBy(same => same.Key.Item2))
        {
            bool isAlike = same.DistinctBy(fault => fault.Description).Count() == 1;
            CaseResult[] owners = Array.FindAll(cases, one => one.ValidRuns.SelectMany(run => run.Faults)
                .Any(fault => same.Contains(fault, ReferenceEqualityComparer.Instance)));
            string owner = cases.Length > 1 && owners is [var only] ? $" ({only.Label})" : "";
            plot.AddFault(
                same.Average(fault => fault.BeginSeconds),
                same.Average(fault => fault.EndSeconds),
                (isAlike ? same.First().Description : Spelling.Of(same.Key.Kind)) + owner);
        }

        plot.Notes.AddRange(SampleSizes.Of(cases, one => one.ValidRuns.Count()));
        return plot;
    }

    private static Plot Distribution(CaseResult[] cases)
    {
        double[][] latencies =
        [
            .. cases.Select(one => one.ValidRuns.SelectMany(JobHistory.SelectionSeconds)
                .Select(seconds => Math.Max(seconds, LeastSeconds)).Order().ToArray()),
        ];
        IEnumerable<double> all = latencies.SelectMany(one => one).DefaultIfEmpty(1);
        Plot plot =
            new(Axis.Log("Selection latency (s)", all.Min(), all.Max()), Axis.Linear("Attempts (cumulative %)", 100));
        foreach ((int series, double[] sorted) in latencies.Index().Where(one => one.Item.Length > 0))
        {
            plot.AddLine(
                Enumerable.Range(0, Samples + 1)
                    .Select(i => (Statistics.Percentile(sorted, (double)i / Samples)!.Value, 100.0 * i / Samples)),
                series);
            AddLegend(plot, cases, series);
        }

        plot.Notes.AddRange(SampleSizes.Of(cases, one => one.ValidRuns.Count()));
        return plot;
    }

    private static void AddLegend(Plot plot, CaseResult[] cases, int series)
    {
        if (cases[series].Parameters.Count > 0)
        {
            plot.AddLegend(cases[series].Label, series, isLine: true);
        }
    }
}
