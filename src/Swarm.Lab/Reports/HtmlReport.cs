using System.Globalization;
using System.Net;
using System.Text;

namespace Swarm.Lab.Reports;

/// <summary>Renders the results as one page without scripts or external files.</summary>
internal sealed class HtmlReport(ExperimentResult result, IReadOnlyList<Figure> figures)
{
    private readonly StringBuilder _html = new();

    internal string Render()
    {
        using StreamReader style = new(typeof(HtmlReport).Assembly.GetManifestResourceStream("report.css")!);
        _html.Append($"""
            <!doctype html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>{Encode(result.Name)}</title><style>{style.ReadToEnd()}</style></head><body><main>

            """);
        Add("h1", result.Name);
        Add(
            "p",
            $"Backend {result.Backend}; {result.Cases.Count} cases, {result.Runs.Count()} runs; "
            + $"Swarm {result.Version}.",
            "note");
        Add("p", result.Description);
        AddVerdict();
        if (ResultWarnings.Of(result).ToArray() is [_, ..] warnings)
        {
            Add("h2", "Warnings");
            AddList(warnings);
        }

        AddPublished();
        Add("h2", "Plots");
        _html.Append("<div class=\"plots\">").AppendJoin('\n', figures.Where(IsShown).Select(
            figure => $"<figure>{figure.Svg}<figcaption>{Encode(figure.Caption)}</figcaption></figure>"))
                .Append("</div>");
        AddMetrics();
        AddPaired();
        AddFaults();
        Add("h2", "Definitions");
        _html.Append("<dl>").AppendJoin('\n', result.ShownMetrics.Select(
            metric => $"<dt>{Encode(metric.Label)}</dt><dd>{Encode(metric.Definition)}</dd>")).Append("</dl>");
        if (result.Source.Length > 0)
        {
            Add("h2", "Experiment file");
            Add("pre", result.Source);
        }

        return _html.Append("</main></body></html>\n").ToString();
    }

    private static string Encode(string text) => WebUtility.HtmlEncode(text);

    private static string Seconds(double? seconds) => seconds?.ToString("0.0", CultureInfo.InvariantCulture) ?? "";

    private bool IsShown(Figure figure) =>
        Metric.Find(figure.Name) is not { } metric || result.ShownMetrics.Contains(metric);

    private void Add(string tag, string text, string? style = null) => _html.Append(
        text.Length == 0 ? "" : $"<{tag}{(style is null ? "" : $" class=\"{style}\"")}>{Encode(text)}</{tag}>\n");

    private void AddList(IEnumerable<string> items) =>
        _html.Append("<ul>").AppendJoin("", items.Select(item => $"<li>{Encode(item)}</li>")).Append("</ul>\n");

    private void AddTable(IEnumerable<string> heads, IEnumerable<string[]> rows) => _html
        .Append("<div class=\"table\" tabindex=\"0\"><table><thead><tr>")
        .AppendJoin("", heads.Select(head => $"<th>{Encode(head)}</th>")).Append("</tr></thead><tbody>\n")
        .AppendJoin('\n', rows.Select(row => "<tr>" + string.Concat(row.Select(
            cell => $"<td{(cell.Contains(" [") && cell.Length < 40 ? " class=\"number\"" : "")}>{Encode(cell)}</td>")) + "</tr>"))
        .Append("</tbody></table></div>\n");

    private void AddVerdict()
    {
        RunRecord[] runs = [.. result.Runs.Where(run => run.Jobs > 0)];
        string[] problems =
        [
            .. from one in result.Cases
               from run in one.Runs
               from problem in run.Violations
                   .Concat(run.Faults.Where(fault => !fault.IsVerified)
                   .Select(fault => $"{fault.Description}: {fault.Evidence}"))
               select $"{one.Label}, seed {run.Seed}: {problem}",
            .. runs.Count(run => run.IsTimedOut) is > 0 and int late
                ? [$"{late} of {runs.Length} runs reached the timeout; the tables count them for each case"]
                : (string[])[],
        ];
        if (problems.Length > 0)
        {
            Add(
                "p",
                $"{runs.Count(run => run.Verdict != Verdict.Ok)} of {runs.Length} runs have problems. Those with a "
                + "violated invariant or an unverified fault are left out of all means and plots.",
                "bad");
            AddList(problems);
        }
        else if (runs.Length > 0)
        {
            Add(
                "p",
                $"In all {runs.Length} runs, no job was lost or committed twice"
                + (runs.Any(run => run.Faults.Count > 0) ? ", and every fault took effect" : "")
                + $". The witness covers {runs.Sum(run => run.WitnessedJobs)} of {runs.Sum(run => run.Jobs)} jobs.",
                "good");
        }
    }

    private void AddPublished()
    {
        if (result.Published.Count > 0)
        {
            Add("h2", "Published figures");
            AddTable(
                ["Metric", "Case", "This run", "n", "Unfinished", "Published", "What was published", "Source"],
                result.Comparisons.Select(one => (string[])
                [
                    one.Figure.Against.Count == 0 ? one.Metric.Label
                        : $"{one.Metric.Title}, change from {Parameter.Describe(one.Figure.Against)} (%)",
                    one.Case.Label, one.Ours?.ToString() ?? "-", $"{one.Ours?.Runs ?? 0}",
                    $"{one.Ours?.Unfinished ?? one.Case.Unfinished}",
                    one.Figure.Value.ToString(CultureInfo.InvariantCulture),
                    one.Figure.Label, one.Figure.Source,
                ]));
        }

        if (result.Differences.Count > 0)
        {
            Add("h2", "What differs in the set-up");
            AddList(result.Differences);
        }
    }

    private void AddMetrics()
    {
        Add("h2", "Metrics");
        Add(
            "p",
            "The mean over seeds, with its 95 % confidence interval if three or more runs differ. It is Student's "
            + "interval on the log scale, or the logit scale for shares. Figures cover an unfinished run up to its "
            + "timeout, so the makespan is then a lower bound (>).",
            "note");
        AddTable(
            ["Metric", .. result.Cases.Select(one => one.Label)],
            [
                ["Runs counted (n)", .. result.Cases.Select(one => $"{one.ValidRuns.Count()} of {one.Runs.Count}")],
                ["Runs that did not finish", .. result.Cases.Select(one => $"{one.Unfinished}")],
                .. result.ShownMetrics.Select(
                    metric => (string[])[metric.Label, .. result.Cases.Select(one => one.Describe(metric))]),
            ]);
    }

    private void AddPaired()
    {
        if (!result.Paired.Any())
        {
            return;
        }

        Add("h2", "Paired differences");
        Add(
            "p",
            "The case minus its baseline, over the n seeds that both have, with 95 % confidence intervals. An interval "
            + "that includes 0 shows no difference. The intervals are not corrected for multiple comparisons.",
            "note");
        AddTable(
            ["Metric", "Case", "Baseline", "n", "Unfinished", "Difference", "Change (%)"],
            result.Paired.Select(one => (string[])
            [
                one.Metric.Label, one.Case.Label, one.Baseline.Label, $"{one.Difference.Runs}",
                $"{one.Difference.Unfinished}", $"{one.Difference}", one.Percent?.ToString() ?? "-",
            ]));
    }

    private void AddFaults()
    {
        if (!result.Runs.Any(run => run.Faults.Count > 0))
        {
            return;
        }

        Add("h2", "Faults");
        _html.Append("<details><summary>Each fault of each run, with the evidence that it took effect</summary>");
        AddTable(
            ["Case", "Seed", "Fault", "From (s)", "To (s)", "Agents", "Evidence", "Detection (s)", "Recovery (s)"],
            from one in result.Cases
            from run in one.Runs
            from fault in run.Faults
            select new[]
            {
                one.Label, $"{run.Seed}", fault.Description, Seconds(fault.BeginSeconds), Seconds(fault.EndSeconds),
                fault.Agents.Count == run.Agents ? "all" : Printable.Of(string.Join(", ", fault.Agents), 120),
                fault.Evidence, Seconds(fault.DetectionSeconds),
                fault.RecoveryAtMostSeconds is { } bound ? $"≤ {Seconds(bound)}" : Seconds(fault.RecoverySeconds),
            });
        _html.Append("</details>");
    }
}
