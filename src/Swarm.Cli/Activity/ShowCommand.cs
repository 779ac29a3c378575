using System.CommandLine;
using System.Globalization;
using Swarm.Analysis.Traces;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Activity;

/// <summary><c>swarm activity show</c>: shows an activity's definition, history and outputs.</summary>
internal static class ShowCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(ActivitySelector Activity);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> activity = ActivitySelector.CreateArgument();
        return binder.Bind(
            new Command("show", "Show an activity with its history and outputs") { activity },
            parsed => new Options(ActivitySelector.Parse(parsed.GetRequiredValue(activity))),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        ActivityReport report = await client.ShowActivityAsync(
            options.Activity.Campaign, options.Activity.Activity, cancellationToken);
        context.Output.Write(ReportOf(report, options.Activity.Campaign, context));
        return ExitCode.Done;
    }

    private static Report ReportOf(ActivityReport report, string campaign, CommandContext context)
    {
        (ActivitySummary summary, CallDetails? call) = (report.Summary, report.Call);
        string fetchLine = Leftovers.FetchLine(campaign) + context.AgentFlag;
        bool hidesEncoding = report.IsOfFunction && context.Form == OutputForm.Table;
        RunLimits granted = report.History.LastOrDefault(
            change => change.Attempt == summary.Attempt && change.Cost.Granted != default)?.Cost.Granted ?? default;
        return new Report()
            .Field("activity", "activity", summary.Name)
            .Field("index", "index", new Cell((long)summary.Index, $"@{summary.Index}"))
            .Field("state", "state", Cell.Of(summary.State))
            .Field("reused", "reused", new Cell(summary.IsReused, summary.IsReused ? "yes, it did not run" : ""))
            .Field("progress", "progress", new Cell(report.Progress, Printable.Of(report.Progress, 200)))
            .Field("step", "step", summary.Step)
            .Field("plugin", "plugin", summary.Plugin)
            .Field("command", "command", new Cell(report.Command, call is null ? CommandText.Of(report.Command) : ""))
            .Field("method", "method", call?.Method ?? "")
            .Field("source", "source", call?.Source ?? "")
            .Field("arguments", "arguments", Cell.Of(string.Join(", ", call?.Arguments ?? [])) with
            {
                Value = call?.Arguments ?? [],
            })
            .Field("value", "value", ValueOf(report, campaign, context))
            .Field("inputs", "reads", Cell.Of(report.AuthorsInputs) with { Value = report.Inputs })
            .Field("declaredOutputs", "writes", Cell.Of(report.AuthorsOutputs) with { Value = report.DeclaredOutputs })
            .Field("agent", "agent", summary.Agent)
            .Field("attempts", "attempts", CampaignReports.AttemptsOf(summary))
            .Field("waitedMicros", "waited", Cell.Of(summary.Waited))
            .Field("stagingMicros", "staging", Cell.Of(summary.Staging))
            .Field("stagedBytes", "staged", Cell.Bytes(summary.StagedBytes))
            .Field("ranMicros", "ran", Cell.Of(summary.Ran))
            .Field("storingMicros", "storing", Cell.Of(summary.Storing))
            .Field("cpuMicros", "CPU time", Cell.Of(TimeSpan.FromMicroseconds(summary.Usage.CpuMicros)))
            .Field("peakMemoryBytes", "memory", Cell.Bytes(summary.Usage.PeakMemoryBytes))
            .Field("automaticMemoryBytes", "automatic memory", Cell.Bytes(granted.MemoryBytes))
            .Field("automaticLimitMicros", "automatic time", Cell.Of(TimeSpan.FromMicroseconds(granted.Micros)))
            .Field("readBytes", "read", Cell.Bytes(summary.Usage.ReadBytes))
            .Field("writtenBytes", "written", Cell.Bytes(summary.Usage.WrittenBytes))
            .Field("code", "error", Cell.Of(summary.Code == ErrorCode.None ? "" : summary.Code.ToString(), Tone.Bad))
            .Fields(summary.Facts, FactColumns.Of<StatusFacts>(facts => facts))
            .Table("variables", "variables", Grid.Of(
                report.Variables.Where(variable => !(hidesEncoding && IsEncoding(variable.Key)))
                    .OrderBy(variable => variable.Key, StringComparer.Ordinal),
                new Column<KeyValuePair<string, string>>("name", "name", variable => Cell.Of(variable.Key)),
                new("value", "value", variable => Cell.Of(variable.Value))))
            .Table("outputs", "outputs", CampaignReports.Published(report.Outputs))
            .Lines(
                "message", summary.State == ActivityState.Completed ? "warning" : "message",
                CampaignReports.LinesOf(summary.Message), Tone.Bad)
            .Lines("", "", summary.Facts.AreLeftoversKept ? [fetchLine] : [])
            .Table("history", "history", History(report.History))
            .WithQuiet(summary.State.ToString());
    }

    private static bool IsEncoding(string variable) => variable.StartsWith("SWARM_", StringComparison.Ordinal);

    private static Cell ValueOf(ActivityReport report, string campaign, CommandContext context)
    {
        if (report is not { Call.Value: "", ValueFile: { } file })
        {
            return Cell.Of(report.Call?.Value);
        }

        string fetch = ShellWords.Join(["swarm", "data", "get", $"{campaign}/{report.Summary.Name}", "DIR"]);
        return Cell.Of($"{Cell.FileSize(file.SizeBytes).Text} in a file: {fetch}{context.AgentFlag}") with
        {
            Value = "",
        };
    }

    private static Grid History(IReadOnlyList<CampaignEvent> history) => Grid.Of(
        history,
        new Column<CampaignEvent>("number", "change", e => Cell.Of(e.Number), IsNumber: true, Rank: Rank.Low),
        new("timeMicros", "time", e => Cell.Of((DateTimeOffset?)e.Time) with
        {
            Short = e.Time.ToLocalTime().ToString("MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
        }),
        new("state", "state", e => Cell.Of(e.State), Rank: Rank.High),
        new("attempt", "attempt", e => Cell.Count(e.Attempt), IsNumber: true),
        new("agent", "agent", e => Cell.Of(e.Agent)),
        new("cpuMicros", "CPU time", e => Cell.Of(TimeSpan.FromMicroseconds(e.Cost.Usage.CpuMicros)), IsNumber: true,
            Rank: Rank.Low),
        new("peakMemoryBytes", "memory", e => Cell.Bytes(e.Cost.Usage.PeakMemoryBytes), IsNumber: true, Rank: Rank.Low),
        new("message", "message", e => Cell.Of(Printable.Of(e.Message, 100)) with
        {
            Text = Printable.Of(MessageLayout.Headline(e.Message), 100),
        }, Rank: Rank.High));
}
