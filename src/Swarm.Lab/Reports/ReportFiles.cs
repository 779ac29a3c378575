using System.Globalization;
using CsvHelper;

namespace Swarm.Lab.Reports;

/// <summary>Writes the report, its plots and the CSV files into a results folder.</summary>
internal static class ReportFiles
{
    internal const string Page = "report.html";

    internal static void Write(ExperimentResult result, ResultFolder folder)
    {
        Figure[] figures = [.. TimePlots.Of(result), .. MetricPlots.Of(result)];
        string plots = Directory.CreateDirectory(Path.Combine(folder.Path, "plots")).FullName;

        // A plot of an earlier version of the experiment would look current.
        foreach (string old in Directory.GetFiles(plots, "*.svg").Where(IsOurs))
        {
            File.Delete(old);
        }

        Array.ForEach(figures, figure => folder.Write($"plots/{figure.Name}.svg", figure.Svg));
        folder.Write(Page, new HtmlReport(result, figures).Render());
        WriteTables(result, folder);
        if (result.Against is not null)
        {
            folder.Write("differences.csv", text => WriteCsv(text, RowsOf(result.Paired)));
        }

        static bool IsOurs(string file) => Path.GetFileNameWithoutExtension(file).Split('-')[0] is var name
            && (name is "completion" or "membership" or "selection" || Metric.Find(name) is not null);
    }

    private static void WriteTables(ExperimentResult result, ResultFolder folder)
    {
        string[] keys = [.. result.Cases.SelectMany(one => one.Parameters).Select(one => one.Key).Distinct()];
        Metric[] metrics = [.. Metric.Of([.. result.Runs])];
        Table("summary.csv", ["metric", "mean", "ci95", "runs", "low", "high", "unfinished", "at_least"], one =>
            from metric in one.Metrics
            let mean = metric.Value
            select (object?[])
                [metric.Key, mean.Mean, mean.Margin, mean.Runs, mean.Low, mean.High, mean.Unfinished, mean.AtLeast]);
        RunTable("runs.csv", ["verdict", .. metrics.Select(metric => metric.Key)], run =>
        [
            [
                Spelling.Of(run.Verdict),
                .. metrics
                    .Select(metric => run.Metrics.TryGetValue(metric.Key, out double value) ? value : (object?)null),
            ],
        ]);
        RunTable("events.csv", ["time_s", "campaign", "job", "state", "attempt", "agent", "error", "run_s"], run =>
            run.Events.Select(one => new object?[]
            {
                one.Seconds, one.Campaign, one.Job, Spelling.Of(one.State), one.Attempt, one.Agent,
                one.Code == ErrorCode.None ? "" : Spelling.Of(one.Code), one.RunSeconds,
            }));
        RunTable("witness.csv", ["campaign", "job", "attempt", "agent", "event"], run => run.Witness.Select(
            one => new object?[] { one.Campaign, one.Activity, one.Attempt, one.Agent, one.IsEnd ? "end" : "begin" }));
        string[] ofFault = ["kind", "begin_s", "end_s", "agents", "verified", "evidence", "detection_s", "recovery_s"];
        RunTable("faults.csv", [.. ofFault, "fault", "interrupted_jobs", "recovery_at_most_s"], run =>
            run.Faults.Select(one => new object?[]
            {
                Spelling.Of(one.Kind), one.BeginSeconds, one.EndSeconds, string.Join(' ', one.Agents), one.IsVerified,
                one.Evidence, one.DetectionSeconds, one.RecoverySeconds, one.Name, one.InterruptedJobs,
                one.RecoveryAtMostSeconds,
            }));
        RunTable("membership.csv", ["time_s", "agent", "member"], run =>
            run.Membership.Select(one => new object?[] { one.Seconds, one.Agent, one.IsMember }));
        RunTable("links.csv", ["from", "to", "from_site", "to_site", "bytes"], run =>
            run.Links.Select(one => new object?[] { one.From, one.To, one.FromSite, one.ToSite, one.Bytes }));

        void RunTable(string file, string[] heads, Func<RunRecord, IEnumerable<object?[]>> rows) => Table(
            file, ["seed", .. heads],
            one => one.Runs.SelectMany(run => rows(run).Select(row => (object?[])[run.Seed, .. row])));

        void Table(string file, string[] heads, Func<CaseResult, IEnumerable<object?[]>> rows) =>
            folder.Write(file, text => WriteCsv(
                text,
                result.Cases.SelectMany(one => rows(one).Select(row => (object?[])[.. ValuesOf(one), .. row]))
                    .Prepend([.. keys, .. heads])));

        IEnumerable<string?> ValuesOf(CaseResult one) =>
            keys.Select(key => one.Parameters.FirstOrDefault(own => own.Key == key)?.Value);
    }

    private static IEnumerable<object?[]> RowsOf(IEnumerable<PairedDifference> differences) =>
    [
        [
            "case", "baseline", "metric", "pairs", "unfinished", "difference", "low", "high", "percent", "percent_low",
            "percent_high",
        ],
        .. differences.Select(one => (object?[])
        [
            one.Case.Label, one.Baseline.Label, one.Metric.Key, one.Difference.Runs, one.Difference.Unfinished,
            one.Difference.Mean, one.Difference.Low, one.Difference.High, one.Percent?.Mean, one.Percent?.Low,
            one.Percent?.High,
        ]),
    ];

    private static void WriteCsv(TextWriter text, IEnumerable<object?[]> rows)
    {
        CsvWriterOptions options = new() { NewLine = "\n", Quoting = CsvQuoting.WhenNeededOrWhitespace };
        using CsvWriter csv = CsvWriter.Create(text, options, leaveOpen: true);
        foreach (object?[] row in rows)
        {
            WriteRow(csv, row);
        }
    }

    private static void WriteRow(CsvWriter csv, object?[] cells)
    {
        foreach (object? cell in cells)
        {
            // A spreadsheet would run a job's name as a formula.
            csv.WriteField(cell switch
            {
                double number => number.ToString("0.######", CultureInfo.InvariantCulture),
                bool flag => flag ? "true" : "false",
                string text when text is ['=' or '@' or '+', ..] or ['-', not (>= '0' and <= '9'), ..] => $"'{text}",
                _ => Convert.ToString(cell, CultureInfo.InvariantCulture),
            });
        }

        csv.EndRecord();
    }
}
