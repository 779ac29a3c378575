using Swarm.Cli.Output;
using Swarm.Lab.Reports;
using Swarm.Lab.Results;

namespace Swarm.Cli.Lab;

/// <summary>The summary that <c>swarm lab run</c> and <c>compare</c> print.</summary>
internal static class ResultReports
{
    internal static Report Of(ExperimentResult result, ResultFolder folder)
    {
        // JSON has every metric; a table has room for these.
        Dictionary<Metric, string> titles = new()
        {
            [Metric.Completed] = "done %",
            [Metric.Makespan] = "makespan s",
            [Metric.SelectionMean] = "selection s",
            [Metric.Detection] = "detection s",
            [Metric.Recovery] = "recovery s",
            [Metric.Diameter] = "diameter ms",
            [Metric.DiameterRatio] = "to bound",
        };
        string page = Path.Combine(folder.Path, ReportFiles.Page);
        int bad = result.Runs.Count(run => run.Violations.Count > 0);
        int unverified = result.Runs.Count(run => run.Faults.Any(fault => !fault.IsVerified));
        return new Report()
            .Field("runs", "runs", Cell.Of(result.Runs.Count()))
            .Field("violated", "invariants", Problems(bad, "held", "violated"))
            .Field("unverified", "faults", Problems(unverified, "all took effect", "not verified"))
            .Field("timedOut", "timeouts", Problems(result.Runs.Count(run => run.IsTimedOut), "none", "reached"))
            .Field("report", "report", page)
            .Table("cases", "Means over seeds, with 95 % confidence intervals", Grid.Of(
                result.Cases,
                [
                    new Column<CaseResult>("case", "case", one => Cell.Of(one.Label)),
                    .. result.Metrics.Select(metric => new Column<CaseResult>(
                        metric.Key, titles.GetValueOrDefault(metric, ""),
                        one => new Cell(one.Of(metric)?.Mean, one.Of(metric)?.ToString() ?? "-"), IsNumber: true)),
                ]))
            .WithQuiet(page);
    }

    private static Cell Problems(long runs, string none, string some) =>
        runs == 0 ? new Cell(0L, none, Tone.Good) : new Cell(runs, $"{some} in {runs} runs", Tone.Bad);
}
