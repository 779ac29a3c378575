using Spectre.Console;
using Spectre.Console.Rendering;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Grid = Swarm.Cli.Output.Grid;

namespace Swarm.Cli.Campaign;

/// <summary>Renders a running campaign: a header, a bar of states, and the activities that fit on the screen.</summary>
internal static class ProgressBoard
{
    private const int LinesAroundRows = 9;
    private const int MaxReason = 48;

    private static readonly ActivityState[] s_bar =
    [
        ActivityState.Completed, ActivityState.Running, ActivityState.StagingIn, ActivityState.Assigned,
        ActivityState.Queued, ActivityState.Failed, ActivityState.Canceled, ActivityState.Skipped,
        ActivityState.Created,
    ];

    /// <summary>Renders the board.</summary>
    /// <param name="progress">The campaign's progress.</param>
    /// <param name="now">The current time, by the broker's clock as far as it is known.</param>
    /// <param name="height">The screen's height in lines.</param>
    internal static IRenderable Draw(CampaignDisplayState progress, DateTimeOffset now, int height)
    {
        IReadOnlyList<ActivityDisplayState> shown = Choose(progress.Activities, Math.Max(3, height - LinesAroundRows));
        List<IRenderable> parts = [Head(progress, now), Bar(progress), Rows(shown, now)];
        int hidden = progress.Total - shown.Count;
        if (hidden > 0)
        {
            parts.Add(
                new Text($"  … and {hidden} more: swarm campaign show {progress.Id}", Terminal.StyleOf(Tone.Faint)));
        }

        return new Rows(parts);
    }

    /// <summary>
    /// Selects the rows that fit: failed and running activities first, then queued, then finished. They are shown in
    /// the campaign's order.
    /// </summary>
    internal static IReadOnlyList<ActivityDisplayState> Choose(
        IReadOnlyList<ActivityDisplayState> activities, int maxRows) =>
        activities.Count <= maxRows
            ? activities
            : [.. activities.Index()
                .OrderBy(a => a.Item.Code == ErrorCode.AwaitsApproval ? 0 : Interest(a.Item.State))
                .ThenBy(a => a.Item.State.IsFinal() ? -a.Index : a.Index)
                .Take(maxRows).OrderBy(a => a.Index).Select(a => a.Item)];

    private static int Interest(ActivityState state) => state switch
    {
        ActivityState.Failed => 0,
        ActivityState.Running or ActivityState.StagingIn or ActivityState.Assigned => 1,
        ActivityState.Queued => 2,
        ActivityState.Completed => 3,
        _ => 4,
    };

    private static Text Head(CampaignDisplayState progress, DateTimeOffset now)
    {
        TimeSpan elapsed = now > progress.Submitted ? now - progress.Submitted : TimeSpan.Zero;
        string end = RemainingTime.Describe(progress.ExpectedEnd, now) is { } left ? $"  {left}" : "";
        return new Text(
            $"{Printable.Of(progress.Name)}  {progress.Id}  {Quantities.Duration(elapsed)}{end}",
            Terminal.StyleOf(Tone.Strong));
    }

    private static BreakdownChart Bar(CampaignDisplayState progress)
    {
        BreakdownChart chart = new BreakdownChart().FullSize().ShowTagValues();
        IReadOnlyDictionary<ActivityState, int> counts = progress.Counts();
        foreach (ActivityState state in s_bar.Where(state => counts.GetValueOrDefault(state) > 0))
        {
            chart.AddItem(state.ToString().ToLowerInvariant(), counts[state], ColorOf(state));
        }

        return chart;
    }

    private static Table Rows(IReadOnlyList<ActivityDisplayState> shown, DateTimeOffset now) => SpectreTable.Of(Grid.Of(
        shown,
        new Column<ActivityDisplayState>("activity", "activity", a => Cell.Of(a.Name)),
        new("state", "state", a =>
            CampaignReports.StateOf(a.State, a.State == ActivityState.Completed && a.Cost.IsReused, a.Code)),
        new("agent", "agent", a => Cell.Of(a.Agent)),
        new("attempts", "attempts", a => Cell.Count(a.Attempt), IsNumber: true),
        new("waited", "waited", a => Cell.Of(a.Waited), IsNumber: true),
        new("staged", "staged", a => Cell.Bytes(a.Cost.StagedBytes), IsNumber: true),
        new("ran", "ran", a => Cell.Of(a.RanAt(now)), IsNumber: true),
        new("why", shown.Any(a => a.State == ActivityState.Failed) ? "error" : "", ReasonOf)).WithVisibleColumns());

    private static Cell ReasonOf(ActivityDisplayState activity) => Cell.Of(
        activity.State == ActivityState.Failed
            ? Printable.Of(Sdk.CampaignEvent.Headline(activity.Message), MaxReason) : "",
        Tone.Bad);

    private static Color ColorOf(ActivityState state) => state switch
    {
        ActivityState.Completed => Color.Green,
        ActivityState.Running => Color.Blue,
        ActivityState.StagingIn => Color.SteelBlue1,
        ActivityState.Assigned => Color.SkyBlue1,
        ActivityState.Queued => Color.Yellow,
        ActivityState.Failed => Color.Red,
        ActivityState.Canceled => Color.Fuchsia,
        ActivityState.Skipped => Color.Orange1,
        _ => Color.Grey35,
    };
}
