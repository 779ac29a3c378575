using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Tables and the live display on a terminal with little room.</summary>
public sealed class NarrowTerminalTests
{
    private const string Id = "01a2b3ee4f6c7116acf6312120aabbcc";

    private static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public void A_list_of_campaigns_has_one_line_a_row_with_a_short_id_and_a_pipe_has_everything()
    {
        Grid grid = CampaignReports.List([Summary(Id, 60)], TimeProvider.System);

        string[] lines = Show(grid);

        Assert.Matches("^ID +NAME +STATE +ACTIVITIES .*SUBMITTED$", lines[0]);
        Assert.Matches(@"^01a2b3ee4f6c  narrow-terminal  Failed +60 .* 1970-01-0. ..:..$", lines[1]);
        Assert.Equal(2, lines.Length);
        Assert.All(lines, line => Assert.InRange(line.Length, 1, 80));
        Assert.Matches($"^{Id}  narrow-terminal  ann +Failed +60 +18 +- +3 +- +39 ", Show(grid, isTerminal: false)[1]);
    }

    [Fact]
    public void Ids_that_begin_alike_and_ids_that_a_user_chose_stay_whole()
    {
        string[] ids = [Id, Id[..^1] + "d", "nightly-2026-12-28"];

        string[] lines = Show(CampaignReports.List([.. ids.Select(id => Summary(id, 60))], TimeProvider.System));

        Assert.Equal(ids, lines.Skip(1).Select(line => line.Split(' ')[0]));
    }

    [Theory]
    [InlineData(40, "haplotypecaller-NA12878_tumour_replicate_number_1_of_several_lanes_and_runs-chr17")]
    [InlineData(80, "haplotypecaller-NA12878_tumour_replicate_number_1_of_several_lanes_and_runs-chr17")]
    [InlineData(80, "hapl試料試料試料試料試料試料試料試料試料試料試料試料試料試料試料試料試料試料試料試料-chr17")]
    public void A_long_name_keeps_both_ends_and_the_state(int width, string name)
    {
        string[] lines = Show(CampaignReports.Rows([Activity(0, name, "call", ActivityState.Completed)]), width);

        Assert.Matches("^hapl.*….*-chr17  Completed .*2 s$", lines[1]);
        Assert.All(lines, line => Assert.InRange(TextWidth.Of(line), 1, width));
    }

    [Fact]
    public void A_reason_that_does_not_fit_follows_the_table_in_full()
    {
        string reason = string.Join(' ', Enumerable.Repeat("it has no GPU", 10));

        string[] lines =
            Show(PlanReports.Candidates([new("hpc", reason, default, 0, default, default, default, default)]));

        Assert.EndsWith("…", lines[1], StringComparison.Ordinal);
        Assert.Equal($"hpc: {reason}", string.Join(' ', lines[3..]));
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public void A_forecast_gives_a_long_reason_in_full_and_once()
    {
        const string Reason = "the input '/projects/liver/references/GRCh38/genome.primary_assembly.fa' changed";
        PlannedActivity[] planned =
        [
            .. Enumerable.Range(1, 5).Select(i =>
                new PlannedActivity($"align-{i}", 0, []) { Forecast = ReuseForecast.Runs, ForecastReason = Reason }),
        ];

        Report report = PlanReports.Of("x", new CampaignPlan(planned, [], 0) { ResumedFrom = "c1" });

        Assert.Equal(
            $"align-1, align-2, align-3 and 2 more: {Reason}",
            Assert.Single(new TableLayout(report.Parts.OfType<ReportPart.Table>().Single().Grid, 80).Notes).Text);
    }

    [Fact]
    public void An_activity_that_was_never_assigned_has_no_attempts_except_in_JSON()
    {
        Cell attempts = CampaignReports.AttemptsOf(Activity(0, "b", "b", ActivityState.Skipped) with { Agent = "" });

        Assert.Equal(("-", 1L), (attempts.Text, attempts.Value));
    }

    [Theory]
    [InlineData(80, 24, 3)]
    [InlineData(80, 24, 40)]
    [InlineData(40, 10, 3)]
    [InlineData(20, 3, 40)]
    public void The_live_display_fits(int width, int height, int steps)
    {
        string[] lines = Draw(steps, width, height);

        Assert.StartsWith("narrow-terminal", lines[0], StringComparison.Ordinal);
        Assert.InRange(lines.Length, 2, height - 1);
        Assert.All(lines, line => Assert.InRange(TextWidth.Of(line), 0, width));
    }

    [Fact]
    public void The_live_display_shows_progress_by_step_and_the_failure()
    {
        string[] lines = Draw(3, 80, 24);

        Assert.Equal("30 completed (10 reused), 1 failed, 89 created", lines[2]);
        Assert.Matches("^step0 +█████████░░░ +30/40 +10 +- +- +1$", lines[5]);
        Assert.Matches("^step1 +░{12} +0/40 ", lines[6]);
        Assert.Single(lines, line => line.Contains("rep30", StringComparison.Ordinal)
            && line.EndsWith("exit code 2", StringComparison.Ordinal));
        Assert.Equal("… 108 activities more", lines[^1]);
    }

    private static string[] Draw(int steps, int width, int height)
    {
        ActivitySummary[] all =
        [
            .. Enumerable.Range(0, 40 * steps).Select(i => Activity(
                i, $"haplotypecaller-NA12878_tumour_rep{i}", $"step{i / 40}", ActivityState.Created)),
        ];
        CampaignDisplayState display = new(new CampaignReport(Summary(Id, all.Length), all, "", []));
        foreach (ActivitySummary one in all[..31])
        {
            display.Apply(new CampaignEvent(
                1, s_start, one.Name, one.Index < 30 ? ActivityState.Completed : ActivityState.Failed, 1, "localhost",
                ErrorCode.None, "exit code 2", new RunFigures(RunMicros: 1000) { IsReused = one.Index < 10 }));
        }

        return Capture(width, true, terminal => terminal.Console.Write(ProgressBoard.Draw(display, s_start, height)));
    }

    private static string[] Show(Grid grid, int width = 80, bool isTerminal = true) =>
        Capture(width, isTerminal, terminal => new TableOutput(terminal).Write(Report.OfList(grid)));

    private static string[] Capture(int width, bool isTerminal, Action<Terminal> write)
    {
        using StringWriter output = new();
        Terminal terminal = new(output, TextWriter.Null, isTerminal, hasColors: false);
        terminal.Console.Profile.Width = width;
        write(terminal);
        return System.Text.RegularExpressions.Regex.Replace(output.ToString(), @"\e\[[0-9;]*m", "").TrimEnd('\n')
            .Split('\n');
    }

    private static CampaignSummary Summary(string id, int activities) =>
        new(id, "narrow-terminal", ActivityState.Failed, activities, 18, 3, 39, 0, 0, s_start, s_start.AddHours(1), 9)
        {
            Owner = "ann",
        };

    private static ActivitySummary Activity(int index, string name, string step, ActivityState state) => new(
        index, name, "shell", state, 1, "localhost", ErrorCode.None, "", TimeSpan.FromSeconds(1), default,
        TimeSpan.FromSeconds(2), 1 << 20, [])
    {
        Step = step,
    };
}
