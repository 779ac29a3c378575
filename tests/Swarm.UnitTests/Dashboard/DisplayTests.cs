using System.Text;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Model;
using Xunit;
using static Swarm.UnitTests.Dashboard.Traces;

namespace Swarm.UnitTests.Dashboard;

/// <summary>What pages show of states, steps, commands and files.</summary>
public sealed class DisplayTests
{
    [Fact]
    public void A_pending_batch_job_is_counted_as_not_started() => Assert.Equal(
        "2 running (1 not started)",
        default(Swarm.Analysis.Statistics.ActivityCounts)
            .Plus(ActivityState.Running, isReused: false).Plus(ActivityState.StagingIn, isReused: false).Describe());

    [Fact]
    public void Pages_count_as_the_terminal_does_and_reused_work_has_its_own_style()
    {
        CampaignTrace trace = Of(Enumerable.Range(0, 5).Select(i => ($"a-{i}", Array.Empty<int>()))).With(
        [
            .. Run(0, "x", 0, 1),
            new(At(1), 1, ActivityState.Assigned, 1, "x"),
            new(At(2), 1, ActivityState.Completed, 1, "x") { Figures = new RunFigures { IsReused = true } },
            new(At(2), 2, ActivityState.Assigned, 1, "x"),
            new(At(2), 3, ActivityState.Queued),
        ]);

        Assert.Equal(
            "2 completed (1 reused), 1 running, 1 queued, 1 created", StateCounts.Of(trace.Activities).ToString());
        Assert.Equal(
            ["Completed", "Reused", "Assigned", "Queued", "Created"],
            trace.Activities.Select(one => StateStyle.Of(one).Label));
        Assert.Equal([0, 1], Selected("completed"));
        Assert.Equal([2], Selected("running"));
        Assert.Equal([4], Selected("pending"));

        IEnumerable<int> Selected(string key) =>
            trace.Activities.Where(one => StateStyle.Selects(key, one)).Select(one => one.Index);
    }

    [Fact]
    public void Waits_do_not_give_an_agent_with_one_core_a_lane_for_each_activity()
    {
        CampaignTrace trace =
            Of(Enumerable.Range(0, 12).Select(i => ($"{(i < 6 ? "a" : "b")}-{i}", Array.Empty<int>())))
            .With(Enumerable.Range(0, 12).SelectMany(i => Run(i, "x", i, i + 1)));

        GanttChart chart = new CampaignView(trace, isLinked: false).Gantt;

        Assert.Equal((false, 1), (chart.HasWaitsInBars, chart.Rows[0].Lanes));
        Assert.Equal(
            "000000111111", string.Concat(chart.Rows[0].Bars.Select(bar => chart.Colors.Of(bar.Span.Activity))));
    }

    [Fact]
    public void A_box_plot_has_the_quartiles_of_a_step()
    {
        CampaignTrace trace = Of(Enumerable.Range(0, 8).Select(i => ($"a-{i}", Array.Empty<int>())))
            .With(Enumerable.Range(0, 8).SelectMany(i => Run(i, "x", 0, 8 - i)));

        Assert.Equal([new("a-*", 8, Second, 2 * Second, 4 * Second, 6 * Second, 8 * Second)], BoxPlot.Of(trace));
    }

    [Theory]
    [InlineData("lost", 11, true)]
    [InlineData("lost", 1500, false)]
    [InlineData("left", 11, false)]
    [InlineData("barred", 1500, true)]
    public void A_lost_agent_stays_on_the_page_for_a_day(string state, int minutes, bool isShown) => Assert.Equal(
        isShown, SwarmModel.IsShown(state, TimeSpan.FromMinutes(minutes)));

    [Theory]
    [InlineData("echo 'one'\nexit 1", "set -euo pipefail; echo 'one'\nexit 1\n")]
    [InlineData("grep 'a b' x", "grep", "a b", "x")]
    [InlineData(@"echo \x1b[31m", "echo \e[31m")]
    public void A_command_is_shown_as_it_was_written(string shown, params string[] arguments) =>
        Assert.Equal(shown, CommandText.Of(arguments));

    [Theory]
    [InlineData("a.csv", "\uFEFFname,note\r\nS1,\"x, \"\"y\"\"\"\r\n", "name|note/S1|x, \"y\"")]
    [InlineData("a.TSV", "name\tnote\nS1\t\"x\n", "name|note/S1|\"x")]
    [InlineData("a.csv", "name,note\nS1,\"open\n", "")]
    [InlineData("a.txt", "a,b\n", "")]
    public void A_table_is_previewed_as_rows_and_anything_else_as_text(string name, string content, string rows)
    {
        TextPreview preview = Preview(name, content);

        Assert.Equal(rows, string.Join('/', preview.Rows.Select(row => string.Join('|', row))));
        Assert.Equal((true, false), (preview.Text is not null, preview.IsCut));
    }

    [Fact]
    public void A_preview_has_only_whole_lines_and_no_binary_content()
    {
        string line = new('7', 99_999);

        TextPreview preview = Preview("a.txt", $"{line}\n{line}\n{line}\n");

        Assert.Equal(($"{line}\n{line}", true), (preview.Text, preview.IsCut));
        Assert.Null(Preview("a.txt", "BAM\0").Text);
    }

    private static TextPreview Preview(string name, string content) =>
        TextPreview.Of(new OutputFile(name, 1, Digest.Of([]), false), Encoding.UTF8.GetBytes(content));
}
