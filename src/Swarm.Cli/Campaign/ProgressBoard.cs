using Spectre.Console;
using Spectre.Console.Rendering;
using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Model;
using Grid = Swarm.Cli.Output.Grid;

namespace Swarm.Cli.Campaign;

/// <summary>Renders a running campaign within the screen: its progress by step, and some activities.</summary>
internal sealed class ProgressBoard : Renderable
{
    private const int StepBarWidth = 12;
    private const int MinActivityRows = 4;

    // A table has an empty line and a heading before its rows.
    private const int TableOverhead = 2;

    private readonly string _head;
    private readonly ActivityCounts _counts;
    private readonly List<Grid> _tables = [];
    private readonly string _foot;
    private readonly int _maxLines;

    // It copies what it shows, because a message from another thread can make the console draw it again.
    private ProgressBoard(CampaignDisplayState progress, DateTimeOffset now, int height)
    {
        // The last line of the screen is left to the cursor.
        _maxLines = Math.Max(1, height - 1);
        (_head, _counts) = (Head(progress, now), progress.Counts());
        int room = _maxLines - 4 - TableOverhead;
        IReadOnlyList<(string Step, ActivityCounts Counts)> steps = progress.Steps();
        int maxSteps = Math.Max(1, room - TableOverhead - MinActivityRows);
        string hiddenSteps = "";

        // Steps of one activity each would repeat the other table.
        if (steps.Any(step => step.Counts.Total > 1))
        {
            _tables.Add(Steps(Choose(steps, maxSteps, step => Interest(step.Item.Counts))));
            room -= TableOverhead + _tables[0].Rows.Count;
            hiddenSteps = steps.Count > maxSteps ? $"{Quantities.Count(steps.Count - maxSteps, "step")} and " : "";
        }

        IReadOnlyList<ActivityDisplayState> shown = Choose(progress.Activities, Math.Max(0, room), Interest);
        _tables.Add(Activities(shown, now));
        _foot = progress.Total > shown.Count
            ? $"… {hiddenSteps}{Quantities.Activities(progress.Total - shown.Count)} more" : "";
    }

    /// <summary>Renders the board.</summary>
    /// <param name="progress">The campaign's progress.</param>
    /// <param name="now">The current time, by the broker's clock as far as it is known.</param>
    /// <param name="height">The screen's height in lines.</param>
    internal static IRenderable Draw(CampaignDisplayState progress, DateTimeOffset now, int height) =>
        new ProgressBoard(progress, now, height);

    /// <inheritdoc/>
    protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
        Lines(maxWidth).Take(_maxLines).SelectMany((line, index) =>
            Crop(line, maxWidth).Prepend(index == 0 ? Segment.Empty : Segment.LineBreak));

    // The rows that fit: the most interesting ones, in their original order.
    private static IReadOnlyList<T> Choose<T>(
        IReadOnlyList<T> rows, int maxRows, Func<(int Index, T Item), (int, int)> interest) => rows.Count <= maxRows
        ? rows : [.. rows.Index().OrderBy(interest).Take(maxRows).OrderBy(row => row.Index).Select(row => row.Item)];

    private static (int, int) Interest((int Index, ActivityDisplayState Item) activity) => activity.Item switch
    {
        { State: ActivityState.Failed } or { Code: ErrorCode.AwaitsApproval } => (0, -activity.Index),
        { State: ActivityState.Running or ActivityState.StagingIn } => (1, activity.Index),
        { State: ActivityState.Assigned } => (2, activity.Index),
        { State: ActivityState.Queued } => (3, activity.Index),
        { State: ActivityState.Completed } => (4, -activity.Index),
        _ => (5, activity.Index),
    };

    private static (int, int) Interest(ActivityCounts step) => step switch
    {
        { Running: > 0 } => (0, 0),
        { Failed: > 0 } => (1, 0),
        { Queued: > 0 } => (2, 0),
        _ => (3, -step.Waiting),
    };

    private static string Head(CampaignDisplayState progress, DateTimeOffset now)
    {
        TimeSpan elapsed = now > progress.Submitted ? now - progress.Submitted : TimeSpan.Zero;
        string end = RemainingTime.Describe(progress.ExpectedEnd, now) is { } left ? $"  {left}" : "";
        return $"{Printable.Of(progress.Name, 30)}  {Cell.ShortId(progress.Id)}  {Quantities.Duration(elapsed)}{end}";
    }

    private static Grid Steps(IReadOnlyList<(string Step, ActivityCounts Counts)> steps) => Grid.Of(
        steps,
        new Column<(string Step, ActivityCounts Counts)>("", "step", one => Cell.Of(one.Step)),
        new("", "progress", one => Cell.Of(
            new string('█', (int)((long)StepBarWidth * Succeeded(one.Counts) / one.Counts.Total))
                .PadRight(StepBarWidth, '░'),
            one.Counts.Failed > 0 ? Tone.Bad : Tone.Good)),
        new("", "completed", one => Cell.Of($"{Succeeded(one.Counts)}/{one.Counts.Total}"), true, Rank.High),
        new("", "reused", one => Cell.Count(one.Counts.Reused), true, Rank.Low),
        new("", "running", one => Cell.Count(one.Counts.Running), true),
        new("", "queued", one => Cell.Count(one.Counts.Queued), true, Rank.Low),
        new("", "failed", one => Cell.Count(one.Counts.Failed), true, Rank.High));

    private static int Succeeded(ActivityCounts counts) => counts.Completed + counts.Reused;

    private static Grid Activities(IReadOnlyList<ActivityDisplayState> shown, DateTimeOffset now) => Grid.Of(
        shown,
        new Column<ActivityDisplayState>("activity", "activity", a => Cell.Of(a.Name)),
        new("state", "state", a => CampaignReports.StateOf(a.State, a.IsReused, a.Code, a.AwaitsOutage),
            Rank: Rank.High),
        new("agent", "agent", a => Cell.Of(a.Node is null ? a.Agent : $"{a.Agent}/{a.Node}")),
        new("attempts", "attempts", a => Cell.Count(a.Attempt), true, Rank.Low),
        new("waited", "waited", a => Cell.Of(a.Waited), true, Rank.Low),
        new("staged", "staged", a => Cell.Bytes(a.Cost.StagedBytes), true, Rank.Low),
        new("ran", "ran", a => Cell.Of(a.RanAt(now)), true, Rank.High),
        new("why", shown.Any(a => a.State == ActivityState.Failed) ? "error" : "", ReasonOf, Rank: Rank.High));

    private static Cell ReasonOf(ActivityDisplayState activity) =>
        Cell.Of(activity.State == ActivityState.Failed ? MessageLayout.Headline(activity.Message) : "", Tone.Bad);

    private static IEnumerable<Segment> Crop(IEnumerable<Segment> line, int room)
    {
        foreach (Segment segment in line)
        {
            string text = TextWidth.CutEnd(segment.Text, room);
            room -= TextWidth.Of(text);
            yield return new Segment(text, segment.Style);
        }
    }

    private static Segment Styled(string text, Tone tone) => new(text, Terminal.StyleOf(tone));

    private IEnumerable<IEnumerable<Segment>> Lines(int width)
    {
        yield return [Styled(_head, Tone.Strong)];
        yield return Bar(width);
        yield return [Styled(_counts.Describe(), Tone.Plain)];
        foreach (Grid table in _tables.Where(table => table.Rows.Count > 0))
        {
            yield return [Styled(" ", Tone.Plain)];
            foreach ((string Text, Tone Tone)[] line in new TableLayout(table, width).Lines)
            {
                yield return line.Select(cell => Styled(cell.Text, cell.Tone));
            }
        }

        if (_foot.Length > 0)
        {
            yield return [Styled(_foot, Tone.Faint)];
        }
    }

    // The shades tell ended, running and other activities apart without colours.
    private IEnumerable<Segment> Bar(int width)
    {
        (int Count, char Shade, Color Color)[] parts =
        [
            (_counts.Reused, '█', Color.Teal), (_counts.Completed, '█', Color.Green), (_counts.Failed, '█', Color.Red),
            (_counts.Canceled + _counts.Skipped, '█', Color.Grey), (_counts.Running, '▒', Color.Blue),
            (_counts.Queued, '░', Color.Yellow), (_counts.Waiting, '░', Color.Grey),
        ];
        (long counted, int drawn) = (0, 0);
        foreach ((int count, char shade, Color color) in parts)
        {
            counted += count;
            int end = (int)(counted * width / Math.Max(1, _counts.Total));
            yield return new Segment(new string(shade, end - drawn), new Style(color));
            drawn = end;
        }
    }
}
