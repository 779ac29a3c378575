using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>The estimate of a campaign's end.</summary>
public sealed class EndEstimateTests
{
    private const long Second = 1_000_000;
    private const long Start = 1000 * Second;

    private static readonly ActivityKind s_fit = new("fit-*", "shell");
    private static readonly ActivityKind s_merge = new("merge", "shell");

    [Theory]
    [InlineData(1, 1000, 43)]
    [InlineData(2, 1000, 23)]
    [InlineData(3, 1000, 23)]
    [InlineData(64, 1000, 13)]
    [InlineData(64, 500, 26)]
    public void Earlier_campaigns_give_an_estimate_before_anything_ran(int cores, int speedPermille, int seconds)
    {
        EndEstimate? estimate = (Learned(cores) with { SpeedPermille = speedPermille }).EstimateEnd(FanIn(4));

        Assert.Equal(new EndEstimate(seconds * Second, Start + (seconds * Second)), estimate);
    }

    [Fact]
    public void There_is_none_while_most_run_times_are_unknown_or_after_the_end()
    {
        Assert.Null(Predictions.None.EstimateEnd(FanIn(4)));
        Assert.Null(Learned(1).EstimateEnd(FanIn(4).With([new(Start, -1, ActivityState.Canceled)])));
    }

    [Fact]
    public void There_is_none_during_an_outage()
    {
        TraceChange assigned = new(Start, 0, ActivityState.Assigned, 1, "a");
        TraceChange released =
            new(Start, 0, ActivityState.Created) { Facts = StatusFacts.Of(new Wait(WaitKind.Disk)) };

        Assert.Null(Learned(1).EstimateEnd(FanIn(4).With([assigned, released])));
    }

    [Fact]
    public void The_own_runs_of_a_campaign_replace_its_history()
    {
        CampaignTrace trace = FanIn(5).With([.. Ran(0, 2), .. Ran(1, 2), .. Ran(2, 2)]);

        Assert.Equal(((2 * 2) + 3) * Second, Learned(1).EstimateEnd(trace)!.RemainingMicros);
    }

    [Theory]
    [InlineData(4, 6 + 3)]
    [InlineData(40, 10 + 3)]
    public void A_running_activity_has_the_rest_of_its_time_or_a_quarter_more(int elapsed, int seconds)
    {
        CampaignTrace trace = FanIn(1).With(Running(0)) with { NowMicros = Start + (elapsed * Second) };

        Assert.Equal(seconds * Second, Learned(1).EstimateEnd(trace)!.RemainingMicros);
    }

    [Fact]
    public void A_campaign_with_queued_work_keeps_the_cores_that_it_has()
    {
        CampaignTrace trace = FanIn(3).With(
            [.. Running(0), new(Start, 1, ActivityState.Queued), new(Start, 2, ActivityState.Queued)]);

        Assert.Equal(13 * Second, Learned(64).EstimateEnd(trace)!.RemainingMicros);
        Assert.Equal(
            28 * Second, Learned(64).EstimateEnd(trace with { NowMicros = Start + (5 * Second) })!.RemainingMicros);
    }

    [Fact]
    public void Declared_times_are_corrected_by_the_observed_ratio_and_a_wide_activity_still_runs()
    {
        ActivityDefinition fit = new("fit", s_fit, []) { ExpectedMicros = Second };
        CampaignTrace trace = Submitted([fit, fit with { ExpectedMicros = 5 * Second, Needs = new Resources(8000) }]);

        Assert.Equal(15 * Second, Learned(1).EstimateEnd(trace.With(Ran(0, 3)))!.RemainingMicros);
    }

    [Fact]
    public void Brief_activities_continue_at_their_observed_rate()
    {
        CampaignTrace trace = Submitted([.. Enumerable.Repeat(new ActivityDefinition("t", s_fit, []), 400)])
            .With(Enumerable.Range(0, 100).SelectMany(i => Ran(i, 0)));

        Assert.Equal(
            6 * Second, Predictions.None.EstimateEnd(trace with { NowMicros = Start + (2 * Second) })!.RemainingMicros);
    }

    [Theory]
    [InlineData(0, 10 + 1000)]
    [InlineData(3, 2 * 1000)]
    public void One_large_input_counts_with_its_size_also_when_the_campaign_runs_slower(int ended, int seconds)
    {
        Predictions learned = new(
            new Dictionary<ActivityKind, KindPrediction>
            {
                [s_fit] = new(SizeModel.Of([new(1, Second), new(2, 2 * Second), new(400, 400 * Second)]), null),
            },
            1000);
        int[] sizes = [2, 3, 5, 1000];
        CampaignTrace trace = Submitted([.. sizes.Select(_ => new ActivityDefinition("fit", s_fit, []))])
            .With(sizes.Select((size, i) => new TraceChange(Start, i, ActivityState.Queued) { InputBytes = size }))
            .With(Enumerable.Range(0, ended).SelectMany(i => Ran(i, 2 * sizes[i])));

        Assert.Equal(seconds, Math.Round((double)learned.EstimateEnd(trace)!.RemainingMicros / Second));
    }

    private static Predictions Learned(int cores) => new(
        new Dictionary<ActivityKind, KindPrediction>
        {
            [s_fit] = new(ScriptedCampaign.ModelOf(20, 10 * Second, 12 * Second), null),
            [s_merge] = new(ScriptedCampaign.ModelOf(5, 3 * Second, 3 * Second), null),
        },
        cores * 1000);

    private static CampaignTrace FanIn(int fits) => Submitted(
    [
        .. Enumerable.Range(0, fits).Select(i => new ActivityDefinition($"fit-{i}", s_fit, [])),
        new("merge", s_merge, [.. Enumerable.Range(0, fits)]),
    ]);

    private static CampaignTrace Submitted(ActivityDefinition[] activities) =>
        new CampaignTrace("c", "c", activities).With([new(Start, -1, ActivityState.Created)]);

    private static TraceChange[] Running(int index) =>
        [new(Start, index, ActivityState.Assigned, 1, "a"), new(Start, index, ActivityState.Running, 1, "a")];

    private static TraceChange[] Ran(int index, int seconds) =>
        [.. Running(index), new(Start + (seconds * Second), index, ActivityState.Completed, 1, "a")];
}
