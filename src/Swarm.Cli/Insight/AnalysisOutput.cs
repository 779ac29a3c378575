using System.Text.Encodings.Web;
using System.Text.Json;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Traces;
using Swarm.Cli.Output;
using Swarm.Model;

namespace Swarm.Cli.Insight;

/// <summary>Prints an analysis. Findings nest more deeply than a <see cref="Report"/> can.</summary>
internal sealed class AnalysisOutput(CampaignTrace trace, CampaignAnalysis analysis)
{
    private const int LabelWidth = 14;
    private const int MaxCommandLines = 20;

    private static readonly JsonSerializerOptions s_json = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    internal void WriteText(Terminal terminal)
    {
        terminal.Append($"Campaign '{Printable.Of(trace.Name)}' ({trace.Id}): ", Tone.Plain);
        terminal.WriteLine(Campaign.CampaignReports.StateText(trace.State, trace.Program), Cell.ToneOf(trace.State));
        terminal.WriteWrapped(analysis.Summary, Tone.Plain);
        foreach (Finding finding in analysis.Findings)
        {
            terminal.Output.WriteLine();
            string head = $"{finding.Id} {Lower(finding.Severity)} [{finding.Rule}] ";
            terminal.Append(
                head,
                finding.Severity switch { Severity.Error => Tone.Bad, Severity.Warning => Tone.Busy, _ => Tone.Faint });
            terminal.WriteWrapped(finding.Title, Tone.Strong, head.Length);
            foreach ((string label, IEnumerable<string> lines) in PartsOf(finding))
            {
                foreach ((int index, string line) in lines.Where(line => line.Length > 0).Index())
                {
                    terminal.Append($"  {(index == 0 ? label : "")}".PadRight(LabelWidth), Tone.Faint);
                    if (label == "command")
                    {
                        terminal.WriteLine(line, Tone.Plain);
                    }
                    else
                    {
                        terminal.WriteWrapped(line, Tone.Plain, LabelWidth);
                    }
                }
            }
        }
    }

    /// <param name="ai">The model's part; null unless it was requested.</param>
    internal void WriteJson(TextWriter output, object? ai) => output.WriteLine(JsonSerializer.Serialize(
        new
        {
            Campaign = trace.Id,
            trace.Name,
            State = trace.State.ToString(),
            analysis.Summary,
            Findings = analysis.Findings.Select(finding => new
            {
                finding.Id,
                finding.Rule,
                Severity = Lower(finding.Severity),
                Origin = Lower(finding.Origin),
                finding.Title,
                finding.Evidence,
                finding.Details,
                Activities = NamesOf(finding.Activities),
                finding.Attempt,
                finding.Agent,
                finding.Command,
                AtMicros = finding.Micros,
                finding.Blocked,
                finding.WastedAttempts,
                finding.BadputMicros,
                Consequences =
                    finding.Consequences.Select(one => new { one.Text, Activities = NamesOf(one.Activities) }),
                finding.NextSteps,
            }),
            Ai = ai,
        },
        s_json));

    private static string Lower<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    private static string[] CommandOf(Finding finding)
    {
        string[] lines = CommandText.Of(finding.Arguments).Split('\n');
        return lines.Length <= MaxCommandLines ? lines : [.. lines[..MaxCommandLines], "…"];
    }

    private IEnumerable<string> NamesOf(IReadOnlyList<int> indexes) => indexes.Select(i => trace.Activities[i].Name);

    private (string Label, IEnumerable<string> Lines)[] PartsOf(Finding finding) =>
    [
        ("evidence", [finding.Evidence]),
        ("from", finding is { Attempt: > 0, Activities: [var first, ..] }
            ? [$"{Printable.Of(trace.Activities[first].Name, 200)}, attempt {finding.Attempt} on "
                + Printable.Of(finding.Agent)]
            : []),
        ("command", CommandOf(finding)),
        ("details", finding.Details),
        ("blocks", finding.Blocked == 0 ? [] : [finding.Blocked == 1 ? "1 activity" : $"{finding.Blocked} activities"]),
        ("effects", finding.Consequences.Select(consequence => consequence.Text)),
        ("next", finding.NextSteps.SelectMany(
            step => step.Command.Length == 0 ? [$"{step.Text}."] : new[] { $"{step.Text}:", $"  {step.Command}" })),
    ];
}
