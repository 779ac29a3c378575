using Swarm.Analysis.Findings;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Dashboard.Campaigns;
using Swarm.Dashboard.Charts;
using Swarm.Dashboard.Display;
using Swarm.Dashboard.Pages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>The Gantt chart, data flows and the size of pages.</summary>
public sealed class ChartTests
{
    [Fact]
    public void A_few_attempts_have_lanes_that_include_their_waits()
    {
        GanttChart chart = new CampaignView(Batch(6, agents: 1), isLinked: true).Gantt;
        Assert.True(chart.HasWaitsInBars);
        Assert.Equal(6, Assert.Single(chart.Rows).Lanes);
    }

    [Fact]
    public void With_more_attempts_the_lanes_are_the_busy_cores()
    {
        GanttChart chart = new CampaignView(Batch(100, agents: 1), isLinked: true).Gantt;
        GanttChart.Row row = Assert.Single(chart.Rows);
        Assert.Equal((false, false, 2, 100), (chart.HasWaitsInBars, chart.IsBinned, row.Lanes, row.Bars.Count));
        Assert.Equal(98, row.Waiting[0]);
    }

    [Fact]
    public async Task A_batch_job_fetches_its_inputs_before_its_time_in_the_queue()
    {
        CampaignTrace trace = new CampaignTrace("id", "test", [new("job", new("job", "slurm"), [])]).With(
        [
            new(Traces.At(0), -1, ActivityState.Running),
            new(Traces.At(0), 0, ActivityState.Queued),
            new(Traces.At(10), 0, ActivityState.Assigned, 1, "a"),
            new(Traces.At(10), 0, ActivityState.StagingIn, 1, "a"),
            new(Traces.At(30), 0, ActivityState.StagingIn, 1, "a") { Message = "job 7 is pending" },
            new(Traces.At(70), 0, ActivityState.Running, 1, "a"),
            new(Traces.At(100), 0, ActivityState.Completed, 1, "a")
            {
                Figures = new(StagingMicros: 20 * Traces.Second, RunMicros: 30 * Traces.Second),
            },
        ]);
        CampaignView view = new(trace, isLinked: false);

        string html = await Html.RenderDocumentAsync<ReportPage>(
            new Overview(view, new(), CampaignAnalyzer.Analyze(trace, AnalysisContext.Empty), []));

        GanttChart.Row row = Assert.Single(view.Gantt.Rows);
        AttemptSpan span = Assert.Single(row.Bars).Span;
        Assert.Equal((Traces.At(10), Traces.At(30)), span.EarlyStaging);
        Assert.Equal((Traces.At(70), Traces.At(70)), (span.StartMicros, span.RunMicros));
        Assert.Equal((1, 0), (row.EarlyStaging[Occupancy.Bins / 5], row.EarlyStaging[3 * Occupancy.Bins / 5]));
        Assert.Contains("Waited 50 s, staged 20 s, ran 30 s.", html, StringComparison.Ordinal);
        Assert.Matches("""<rect class="staging" x="10%" width="20%" """, html);
    }

    [Fact]
    public void Many_attempts_are_binned_until_the_chart_is_zoomed()
    {
        CampaignView view = new(Batch(5000, agents: 1), isLinked: true);
        Assert.True(view.Gantt.IsBinned);
        Assert.All(view.Gantt.Rows[0].Running, mean => Assert.Equal(2, mean, 3));

        TimeWindow window = new OverviewOptions("", 10.5, 19.5).WindowOf(view.Trace);
        Assert.Equal(20, new GanttChart(view.Trace, view.CriticalPath, window).Rows[0].Bars.Count);
    }

    [Fact]
    public void An_attempt_that_was_lost_before_it_reported_a_start_is_drawn_from_its_assignment()
    {
        CampaignTrace trace = Traces.Of(("a", [])).With(
        [
            new(Traces.At(1), 0, ActivityState.Assigned, 1, "hpc"),
            new(Traces.At(4), 0, ActivityState.Created, 1, "hpc") { Code = ErrorCode.AgentLost },
        ]);
        AttemptSpan span = Assert.Single(AttemptSpan.AllOf(trace));
        Assert.Equal((Traces.At(1), Traces.At(4), true), (span.RunMicros, span.EndMicros, span.IsWasted));
    }

    [Fact]
    public void Fetched_bytes_are_attributed_once_to_remote_producers_and_the_rest_to_inputs()
    {
        CampaignTrace trace = Traces.Of(("a", []), ("b", []), ("c", [0, 1]), ("d", [0])).With(
        [
            .. Traces.Run(0, "x", 0, 1, outputBytes: 100), .. Traces.Run(1, "y", 0, 1, outputBytes: 70),
            .. Traces.Run(2, "y", 1, 2, stagedBytes: 130), .. Traces.Run(3, "y", 2, 3, stagedBytes: 5),
        ]);
        Assert.Equal([new("x", "y", 100), new(DataFlow.Inputs, "y", 35)], DataFlow.Of(trace));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(800, 8)]
    [InlineData(30_000, 4)]
    [InlineData(30_000, 500)]
    public async Task The_size_of_a_report_is_bounded(int activities, int agents)
    {
        CampaignView view = new(Batch(activities, agents), isLinked: false);
        string html = await Html.RenderDocumentAsync<ReportPage>(
            new Overview(view, new(), CampaignAnalyzer.Analyze(view.Trace, AnalysisContext.Empty), []));
        Assert.Contains($"of {Quantities.Activities(activities)}", html);
        Assert.InRange(html.Length, 1, 800_000);
        Assert.DoesNotContain("NaN", html);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_final_activity_is_not_called_the_results(bool isLinked)
    {
        CampaignTrace trace = Traces.Of(("align", []), ("report", [0]))
            .With([.. Traces.Run(0, "a", 0, 1, outputBytes: 9), .. Traces.Run(1, "a", 1, 2, outputBytes: 9)]);
        CampaignView view = new(trace, isLinked);

        string html = await Html.RenderDocumentAsync<ReportPage>(
            new Overview(view, new(), CampaignAnalyzer.Analyze(trace, AnalysisContext.Empty), []));

        Assert.Matches(@"Ends with:\s*<a[^>]*>report</a>", html);
        Assert.Equal(isLinked, html.Contains("/campaigns/id/data#results\">All results", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("89504e470d0a1a0a00", "image/png")]
    [InlineData("ffd8ffe0", "image/jpeg")]
    [InlineData("474946383961", "image/gif")]
    [InlineData("524946460000000057454250", "image/webp")]
    [InlineData("524946460000000057415645", null)]
    [InlineData("3c737667", null)]
    [InlineData("", null)]
    public void Images_are_recognised_by_their_content(string hex, string? type) =>
        Assert.Equal(type, ImageTypes.Sniff(Convert.FromHexString(hex)));

    // Independent activities of one second, two at a time on each agent.
    private static CampaignTrace Batch(int count, int agents) =>
        Traces.Of(Enumerable.Range(0, count).Select(i => ($"task-{i}", Array.Empty<int>()))).With(
            Enumerable.Range(0, count).SelectMany(
                i => Traces.Run(i, $"agent{i % agents}", i / (2 * agents), (i / (2 * agents)) + 1)));
}
