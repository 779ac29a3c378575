using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Formats campaigns as reports.</summary>
internal static class CampaignReports
{
    private const int MaxFailures = 10;

    /// <summary>A list of campaigns.</summary>
    internal static Grid List(IReadOnlyList<CampaignSummary> campaigns, TimeProvider time) => Grid.Of(
        campaigns,
        new Column<CampaignSummary>("id", "id", c => Cell.Id(c.Id), Rank: Rank.Whole),
        new("name", "name", c => Cell.Of(c.Name), Rank: Rank.High),
        new("owner", "owner", c => Cell.Of(c.Owner), Rank: Rank.Low),
        new("state", "state", c => StateOf(c), Rank: Rank.High),
        new("program", "", c => ProgramOf(c)),
        new("pinned", "", c => Cell.Of(c.IsPinned)),
        new("supersededBy", "", c => Cell.Of(c.SupersededBy)),
        new("activities", "activities", c => Cell.Of(c.Activities), IsNumber: true),
        new("completed", "completed", c => Cell.Count(c.Completed), IsNumber: true),
        new("reused", "", c => Cell.Count(c.Reused)),
        new("running", "running", c => Cell.Count(c.Running), IsNumber: true, Rank: Rank.Low),
        new("failed", "failed", c => Cell.Count(c.Failed), IsNumber: true),
        new("skipped", "skipped", c => Cell.Count(c.Skipped), IsNumber: true, Rank: Rank.Low),
        new("canceled", "canceled", c => Cell.Count(c.Canceled), IsNumber: true, Rank: Rank.Low),
        new("submittedMicros", "submitted", c => Cell.Of((DateTimeOffset?)c.Submitted), Rank: Rank.High),
        new("tookMicros", "took", c => Cell.Of(Took(c, time)), IsNumber: true));

    /// <summary>
    /// Fetches a campaign's report, with all published files for JSON output and the first 1,000 otherwise.
    /// </summary>
    internal static Task<CampaignReport> FetchAsync(
        SwarmClient client, CommandContext context, string campaign, ActivityPage? page, CancellationToken ct) =>
        context.Form == OutputForm.Json
            ? client.ShowPublishedAsync(campaign, page, ct) : client.ShowCampaignAsync(campaign, page, ct);

    /// <summary>The fields with which every report of a campaign begins.</summary>
    internal static Report Head(
        CampaignSummary summary, TimeProvider time, int waiting = 0, int handled = 0) => new Report()
        .Field("id", "id", summary.Id)
        .Field("name", "name", summary.Name)
        .Field("owner", "owner", summary.Owner)
        .Field("resumedFrom", "resumes", summary.ResumedFrom)
        .Field("supersededBy", "superseded by", summary.SupersededBy)
        .Field("state", "state", StateOf(summary))
        .Field("program", "", ProgramOf(summary))
        .Field("pinned", "", new Cell(summary.IsPinned, ""))
        .Field("counts", "activities", Counts(summary, waiting, handled))
        .Field("remote", "other sites", summary.Remote)
        .Field("reused", "", new Cell((long)summary.Reused, ""))
        .Field("submittedMicros", "submitted", Cell.Of((DateTimeOffset?)summary.Submitted))
        .Field("tookMicros", "took", Cell.Of(Took(summary, time)))
        .Field("lastChange", "last change", Cell.Of(summary.LastChange))
        .WithQuiet(summary.Id);

    /// <summary>The machine-readable report of a campaign. Table output uses <see cref="CampaignOverview"/>.</summary>
    internal static Report Of(CampaignReport report, TimeProvider time) =>
        Head(report.Summary, time)
            .Table("activities", "", Activities(report.Activities))
            .Table("published", "published", Published(report.Published))
            .Lines("rootCause", "root cause", LinesOf(report.RootCause), Tone.Bad)
            .Lines("otherFailures", "other failures", OtherFailures(report), Tone.Bad)
            .Table("waits", "", Grid.Of(
                report.Waits,
                [
                    new("activity", "", wait => Cell.Of(wait.Activity)),
                    new("count", "", wait => Cell.Of(wait.Count)),
                    new("reason", "", wait => Cell.Of(wait.Reason)),
                    new("remedy", "", wait => Cell.Of(wait.Remedy)),
                    .. FactColumns.OfWait<CampaignWait>(wait => wait.Facts.Wait),
                ]))
            .Lines("warnings", "warnings", [.. report.Warnings.SelectMany(LinesOf)])
            .Field("unlistedWarnings", "more warnings", Cell.Of(report.UnlistedWarnings));

    internal static string StateText(ActivityState state, ProgramState program) =>
        program == ProgramState.Absent ? "Program absent" : $"{state}";

    private static Cell StateOf(CampaignSummary campaign)
    {
        string state = StateText(campaign.State, campaign.Program)
            + (campaign.SupersededBy.Length > 0 ? ", superseded" : "");
        return Cell.Of(campaign.State) with { Text = campaign.IsPinned ? $"{state} (pinned)" : state };
    }

    private static Cell ProgramOf(CampaignSummary campaign) =>
        new(campaign.Program == ProgramState.None ? null : $"{campaign.Program}", "");

    /// <summary>Formats a state, marking an activity that reused an earlier result or waits for approval.</summary>
    internal static Cell StateOf(ActivityState state, bool isReused, ErrorCode code, bool awaitsOutage) =>
        isReused ? Cell.Of(state) with { Text = $"{state} (reused)", Short = "Reused" }
        : code == ErrorCode.AwaitsApproval ? Cell.Of(state) with { Text = "Needs approval" }
        : awaitsOutage ? Cell.Of(state) with { Text = "Waiting" }
        : Cell.Of(state);

    /// <summary>Whether an activity waits between two attempts. Only its owner sees its note.</summary>
    internal static bool AwaitsOutage(ActivitySummary activity) =>
        activity is { State: ActivityState.Created, Code: not (ErrorCode.None or ErrorCode.AwaitsApproval) }
        || activity is { State: ActivityState.Created or ActivityState.Queued, Facts.Wait.IsOutage: true }
        || activity is { State: ActivityState.Created, Facts.Wait.Kind: WaitKind.Time or WaitKind.Instrument };

    internal static Cell StateOf(ActivitySummary activity) =>
        activity.State == ActivityState.Running && activity.Facts.Wait is { IsOutage: true }
            ? Cell.Of(activity.State) with { Text = "Result waits" }
        : activity is { State: ActivityState.Failed, IsExcused: true }
            ? Cell.Of(activity.State) with { Text = "Failed (handled)", Short = "Handled", Tone = Tone.Plain }
            : StateOf(activity.State, activity.IsReused, activity.Code, AwaitsOutage(activity));

    /// <summary>The attempts that were assigned. JSON has a number, which may be the next attempt's.</summary>
    internal static Cell AttemptsOf(ActivitySummary activity) =>
        Cell.Count(activity.Agent.Length > 0 ? activity.Attempt : Math.Max(0, activity.Attempt - 1)) with
        {
            Value = (long)activity.Attempt,
        };

    /// <summary>Activities in topological order.</summary>
    internal static Grid Activities(IReadOnlyList<ActivitySummary> activities) => Rows(Waves.InOrder(activities));

    /// <summary>Activities in the order given.</summary>
    internal static Grid Rows(IEnumerable<ActivitySummary> activities) => Grid.Of(activities, ActivityColumns());

    private static Column<ActivitySummary>[] ActivityColumns() =>
    [
        new("activity", "activity", a => Cell.Of(a.Name)),
        new("index", "#", a => Cell.Of(a.Index), IsNumber: true, Rank: Rank.Low),
        new("state", "state", a => StateOf(a), Rank: Rank.High),
        new("reused", "", a => Cell.Of(a.IsReused)),
        new("excused", "", a => Cell.Of(a.IsExcused)),
        new("agent", "agent", a => Cell.Of(a.Agent)),
        new("attempts", "attempts", a => AttemptsOf(a), IsNumber: true),
        new("waitedMicros", "waited", a => Cell.Of(a.Waited), IsNumber: true, Rank: Rank.Low),
        new("stagedBytes", "staged", a => Cell.Bytes(a.StagedBytes), IsNumber: true, Rank: Rank.Low),
        new("ranMicros", "ran", a => Cell.Of(a.Ran), IsNumber: true, Rank: Rank.High),
        new("code", "error", a => a.Code == ErrorCode.AwaitsApproval
            || (a.Code != ErrorCode.None && (a.IsExcused || AwaitsOutage(a)))
            ? Cell.Of(a.Code.ToString()) with { Text = "" }
            : Cell.Of(a.Code == ErrorCode.None ? "" : a.Code.ToString(), Tone.Bad)),
        new("message", "", a => Cell.Of(a.Message)),
        new("note", "", a => Cell.Of(a.Note)),
        new("step", "", a => Cell.Of(a.Step)),
        .. FactColumns.Of<ActivitySummary>(a => a.Facts),
    ];

    /// <summary>Files that were published.</summary>
    internal static Grid Published(IReadOnlyList<PublishedFile> files) => Grid.Of(
        files,
        new Column<PublishedFile>("activity", "activity", f => Cell.Of(f.Activity)),
        new("agent", "agent", f => Cell.Of(f.Agent)),
        new("path", "path", f => Cell.Of(f.Path), Rank: Rank.Whole),
        new("sizeBytes", "size", f => Cell.Bytes(f.File.SizeBytes), IsNumber: true),
        new("sha256", "sha-256", f => Cell.Id(f.File.Digest.ToString()), Rank: Rank.Low));

    /// <summary>Results that are away or lost.</summary>
    internal static Grid Missing(IReadOnlyList<MissingResult> results, string agentFlag) => Grid.Of(
        results,
        new Column<MissingResult>("activity", "", one => Cell.Of(one.Activity)),
        new("availability", "", one => Cell.Of(one.State)),
        new("agent", "", one => Cell.Of(one.Agent)),
        new("awaited", "", one => Cell.Of(one.Awaited)),
        new("canRetry", "", one => Cell.Of(one.CanRetry)),
        new("remedy", "", one => Cell.Of(one.GetRemedy(agentFlag))));

    /// <summary>The machine-readable form of an event.</summary>
    internal static Report Of(CampaignEvent change, string campaign) => new Report()
        .Field("campaign", "", campaign)
        .Field("number", "", Cell.Of(change.Number))
        .Field("timeMicros", "", Cell.Of((DateTimeOffset?)change.Time))
        .Field("activity", "", change.Activity is null ? new Cell(null, "") : Cell.Of(change.Activity))
        .Field("state", "", Cell.Of(change.State))
        .Field("reused", "", Cell.Of(change.Cost.IsReused))
        .Field("attempt", "", Cell.Of(change.Attempt))
        .Field("agent", "", change.Agent)
        .Field("code", "", Cell.Of((int)change.Code))
        .Field("message", "", change.Message)
        .Fields(change, FactColumns.Of<CampaignEvent>(FactColumns.FactsOf))
        .WithQuiet(change.Number.ToString(System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>Splits untrusted text into printable lines.</summary>
    internal static IReadOnlyList<string> LinesOf(string text) =>
        [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(
            line => Printable.Of(line.TrimEnd('\r'), 2000))];

    private static Cell Counts(CampaignSummary summary, int waiting, int handled)
    {
        // The keys are those of a list of campaigns.
        (string Key, int Count, string Word)[] counts =
        [
            ("activities", summary.Activities, "total"), ("completed", summary.Completed, "completed"),
            ("running", summary.Running, "running"), ("failed", summary.Failed, "failed"),
            ("skipped", summary.Skipped, "skipped"), ("canceled", summary.Canceled, "canceled"),
        ];
        IEnumerable<string> words = counts.Where((part, i) => i == 0 || part.Count > 0)
            .Select(part => $"{part.Count} {part.Word}"
                + (part.Key == "completed" && summary.Reused > 0 ? $" ({summary.Reused} reused)" : "")
                + (part.Key == "failed" && handled > 0 ? $" ({handled} handled)" : ""))
            .Concat(waiting > 0 ? [$"{waiting} waiting"] : []);
        return new Cell(counts.ToDictionary(part => part.Key, part => (long)part.Count), string.Join(", ", words));
    }

    // Failures unrelated to the root cause would otherwise be hidden.
    private static IReadOnlyList<string> OtherFailures(CampaignReport report) =>
    [
        .. report.Activities.Where(one => one is { State: ActivityState.Failed, Message.Length: > 0, IsExcused: false })
            .Take(MaxFailures)
            .Where(activity => activity.Name != report.RootCauseActivity)
            .SelectMany(activity => LinesOf($"'{Printable.Of(activity.Name, 60)}' failed: {activity.Message}")),
    ];

    private static TimeSpan Took(CampaignSummary summary, TimeProvider time)
    {
        TimeSpan took = (summary.Ended ?? time.GetUtcNow()) - summary.Submitted;
        return took > TimeSpan.Zero ? took : TimeSpan.Zero;
    }
}
