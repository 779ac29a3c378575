using Swarm.Cli.Output;
using Swarm.Lab.Reports;
using Swarm.Lab.Results;
using Swarm.Model;

namespace Swarm.Cli.Lab;

/// <summary>The summary that <c>swarm lab run</c> and <c>compare</c> print.</summary>
internal static class ResultReports
{
    // JSON has every metric; a table has room for these.
    private static readonly Dictionary<Metric, string> s_titles = new()
    {
        [Metric.Completed] = "done %",
        [Metric.Makespan] = "makespan s",
        [Metric.SelectionMean] = "selection s",
        [Metric.Wait] = "wait s",
        [Metric.Detection] = "detection s",
        [Metric.Recovery] = "recovery s",
        [Metric.LostWork] = "lost %",
        [Metric.Diameter] = "diameter ms",
        [Metric.DiameterRatio] = "to bound",
        [Metric.AgreedView] = "agreed view s",
        [Metric.MembershipMessages] = "messages/agent",
    };

    internal static Report Of(ExperimentResult result, ResultFolder folder)
    {
        string page = Path.Combine(folder.Path, ReportFiles.Page);
        int bad = result.Runs.Count(run => run.Violations.Count > 0);
        int unverified = result.Runs.Count(run => run.Faults.Any(fault => !fault.IsVerified));
        string verified = result.Runs.Any(run => run.Faults.Count > 0) ? "all took effect" : "none";
        return new Report()
            .Field("runs", "runs", Cell.Of(result.Runs.Count()))
            .Field("violated", "invariants", Problems(bad, "held", "violated"))
            .Field("unverified", "faults", Problems(unverified, verified, "not verified"))
            .Field("timedOut", "timeouts", Problems(result.Runs.Count(run => run.IsTimedOut), "none", "reached"))
            .Field("report", "report", page)
            .Table(
                "cases", "Means over seeds, with 95 % confidence intervals (all metrics: summary.csv)", CasesOf(result))
            .Table("faults", "Each fault", FaultsOf(result))
            .Table("differences", "", DifferencesOf(result.Paired))
            .Lines("", "Paired differences, with 95 % confidence intervals", [.. DescribePairs(result)])
            .Lines("warnings", "Warnings", [.. ResultWarnings.Of(result)], Tone.Strong)
            .WithQuiet(page);
    }

    private static Grid CasesOf(ExperimentResult result) => Grid.Of(
        result.Cases,
        [
            new Column<CaseResult>("case", "case", one => Cell.Of(one.Label), Rank: Rank.Whole),
            new("runs", "n", one => Cell.Of(one.ValidRuns.Count()), IsNumber: true, Rank.High),
            new("unfinished", "unfinished", one => Cell.Of(one.Unfinished), IsNumber: true, Rank.High),
            .. result.Metrics.Select(metric => new Column<CaseResult>(
                metric.Key, result.ShownMetrics.Contains(metric) ? s_titles.GetValueOrDefault(metric, "") : "",
                one => CellOf(one, metric), IsNumber: true,
                metric == Metric.Makespan ? Rank.Whole : metric == Metric.SelectionMean ? Rank.Low : Rank.Normal)),
        ]);

    private static Grid FaultsOf(ExperimentResult result) => Grid.Of<(CaseResult Case, string Name)>(
        [
            .. from one in result.Cases
               from name in Metric.Of([.. one.ValidRuns]).Select(metric => metric.Fault).OfType<string>().Distinct()
               select (one, name),
        ],
        [
            new("case", "case", row => Cell.Of(row.Case.Label)),
            new("fault", "fault", row => Cell.Of(row.Name)),
            new("detection_s", "detection s", row => CellOf(row.Case, FaultMetrics.Detection(row.Name)), true),
            new("recovery_s", "recovery s", row => CellOf(row.Case, FaultMetrics.Recovery(row.Name)), true),
        ]);

    private static Grid DifferencesOf(IEnumerable<PairedDifference> all) => Grid.Of<PairedDifference>(
        [.. all],
        [
            new("case", "", one => Cell.Of(one.Case.Label)),
            new("baseline", "", one => Cell.Of(one.Baseline.Label)),
            new("metric", "", one => Cell.Of(one.Metric.Key)),
            new("pairs", "", one => Cell.Of(one.Difference.Runs)),
            new("unfinished", "", one => Cell.Of(one.Difference.Unfinished)),
            new("difference", "", one => new(one.Difference.Mean, "")),
            new("low", "", one => new(one.Difference.Low, "")),
            new("high", "", one => new(one.Difference.High, "")),
            new("percent", "", one => new(one.Percent?.Mean, "")),
        ]);

    private static IEnumerable<string> DescribePairs(ExperimentResult result) => result.Paired
        .Where(one => s_titles.ContainsKey(one.Metric) || one.Metric == Metric.Turnaround
            || one.Metric is { Fault: not null, Unit: "s" })
        .GroupBy(one => Printable.Of($"({one.Case.Label}) minus ({one.Baseline.Label})", 400))
        .SelectMany(pair => pair.Select(one => $"  {one.Metric.Key,-22} {one.Difference,-26} n = {one.Difference.Runs}"
            + (one.Difference.Unfinished > 0 ? $", {one.Difference.Unfinished} unfinished" : "")).Prepend(pair.Key));

    private static Cell CellOf(CaseResult one, Metric metric) => new(one.Of(metric)?.Mean, one.Describe(metric));

    private static Cell Problems(long runs, string none, string some) =>
        runs == 0 ? new Cell(0L, none, Tone.Good) : new Cell(runs, $"{some} in {runs} runs", Tone.Bad);
}
