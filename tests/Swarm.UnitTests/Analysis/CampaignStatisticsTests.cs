using Swarm.Analysis.Prediction;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>The statistics add up, and the suggestions follow from the measurements.</summary>
public sealed class CampaignStatisticsTests
{
    private const long Second = ScriptedCampaign.Second;
    private const long Mebibyte = 1 << 20;

    private readonly ScriptedCampaign _campaign = new();

    [Fact]
    public void An_attempt_that_was_given_back_counts_only_as_waiting()
    {
        _campaign.Succeed(_campaign.GiveBack(_campaign.Add("a"), "x", seconds: 0.5), "y");

        CampaignTrace trace = _campaign.Trace(ActivityState.Completed);

        TracedAttempt only = Assert.Single(trace.Activities[0].Attempts);
        Assert.Equal(("y", Second / 2), (only.Agent, only.AssignedMicros - only.ReadyMicros));
        Assert.Equal(0, CampaignStatistics.Of(trace).Total.BadputMicros);
        Assert.Empty(_campaign.Findings(ActivityState.Completed));
    }

    [Fact]
    public void Counts_and_times_add_up_by_kind_and_by_agent()
    {
        _campaign.Succeed(_campaign.Requeue(_campaign.Add("a-1"), "x", ErrorCode.AgentLost, "lost", 4), "y", 10);
        _campaign.Reuse(_campaign.Add("a-2"));
        _campaign.Succeed(_campaign.Requeue(_campaign.Add("a-3"), "x", ErrorCode.None, "not reused", 0), "x", 1);
        _campaign.Skip(_campaign.Add("c", _campaign.Fail(_campaign.Add("b-1"), "exit code 1", "y", seconds: 2)));
        _campaign.Mark(_campaign.Add("b-2"), ActivityState.Queued);
        int canceled = _campaign.Begin(_campaign.Add("b-3"), "x");
        _campaign.Add("d", _campaign.Begin(_campaign.Add("b-4"), "x"));
        _campaign.Now += 3;
        _campaign.Mark(canceled, ActivityState.Canceled, ErrorCode.Canceled);

        CampaignStatistics stats = CampaignStatistics.Of(_campaign.Trace(ActivityState.Running));

        Assert.Equal(new ActivityCounts(2, 1, 1, 1, 1, 1, 1, 1), stats.Total.Activities);
        Assert.Equal(new AttemptCounts(2, 1, 1, 1, 1, 2), stats.Total.Attempts);
        Assert.Equal(
            (20 * Second, 23 * Second, 9 * Second),
            (stats.WallMicros, stats.Total.CumulativeMicros, stats.Total.BadputMicros));
        Assert.Equal(9, stats.Kinds.Sum(kind => kind.Activities.Total));
        Assert.All([stats.Kinds, stats.Agents], groups => Assert.Equal(
            (8, 23 * Second, 9 * Second),
            (groups.Sum(one => one.Attempts.Total), groups.Sum(one => one.CumulativeMicros),
                groups.Sum(one => one.BadputMicros))));
    }

    [Fact]
    public void The_critical_path_goes_on_before_a_closing_hook()
    {
        int first = _campaign.Succeed(_campaign.Add("first"), seconds: 10);
        _campaign.Succeed(_campaign.Add("second", first), seconds: 5);
        _campaign.Succeed(_campaign.Add("notify"));

        CampaignStatistics stats = CampaignStatistics.Of(_campaign.Trace(ActivityState.Completed));

        Assert.Equal(
            [
                new PathStep(0, "first", "a", 0, 0, 0, 10 * Second),
                new PathStep(1, "second", "a", 0, 0, 0, 5 * Second),
                new PathStep(2, "notify", "a", 0, 0, 0, Second),
            ],
            stats.CriticalPath);
    }

    [Fact]
    public void The_critical_path_divides_the_wall_time()
    {
        _campaign.Succeed(_campaign.Add("quick"));
        _campaign.Now = 0;
        int first = _campaign.Succeed(_campaign.Add("first"), seconds: 10, wait: 2);
        _campaign.Succeed(_campaign.Fail(_campaign.Add("last", 0, first), "x", seconds: 3), "b", 5, wait: 1);

        CampaignStatistics stats = CampaignStatistics.Of(_campaign.Trace(ActivityState.Completed));

        Assert.Equal(
            [
                new PathStep(1, "first", "a", 2 * Second, 0, 0, 10 * Second),
                new PathStep(2, "last", "b", Second, 3 * Second, 0, 5 * Second),
            ],
            stats.CriticalPath);
        Assert.Equal(stats.WallMicros, stats.CriticalPath.Sum(step => step.TotalMicros));
    }

    [Fact]
    public void Percentiles_and_efficiency_are_over_the_measured_runs()
    {
        for (int i = 1; i <= 20; i++)
        {
            _campaign.Succeed(
                _campaign.Add($"w-{i}", new Resources(4000)), seconds: i, usage: new(i > 1 ? i * Second : 0));
        }

        GroupStatistics kind = Assert.Single(CampaignStatistics.Of(_campaign.Trace()).Kinds);

        Assert.Equal(new Distribution(20, Second, 10 * Second, 19 * Second, 20 * Second, 210 * Second), kind.RunMicros);
        Assert.Equal((0.25, 0), (kind.CpuEfficiency, kind.PeakMemoryBytes.Count));
    }

    [Theory]
    [InlineData(1, 1024, 0, 1.0, 600, "")]
    [InlineData(1, 0, 0, 0.05, 20, "")]
    [InlineData(8, 0, 0, 1.0, 20, "uses 1.0 cores and requests 8: use .Needs(cores: 1)")]
    [InlineData(1, 0, 0, 3.9, 20, "uses 3.9 cores and requests 1: use .Needs(cores: 4)")]
    [InlineData(
        1, 8192, 0, 1.0, 1000, "peaks at 1000 MiB and requests 8 GiB: use .Needs(cores: 1, memory: \"1536MiB\")")]
    [InlineData(
        2, 1024, 0, 2.0, 1000, "peaks at 1000 MiB and requests 1 GiB: use .Needs(cores: 2, memory: \"1536MiB\")")]
    [InlineData(1, 0, 11, 1.0, 20, "runs for up to 10 s with a limit of 11 s: use .Within(TimeSpan.FromSeconds(22))")]
    public void A_request_that_does_not_fit_the_use_gets_a_suggestion(
        int cores, long memoryMib, long limitSeconds, double usedCores, long peakMib, string suggestion)
    {
        _campaign.Succeed(
            _campaign.Add("work", new Resources(cores * 1000, memoryMib * Mebibyte), limitSeconds),
            seconds: 10,
            usage: new((long)(usedCores * 10 * Second), peakMib * Mebibyte));

        Assert.Equal(suggestion, Assert.Single(CampaignStatistics.Of(_campaign.Trace()).Resources).Suggestion);
    }

    [Fact]
    public void Automatic_requests_are_charged_for_a_kill_which_is_a_warning_but_no_reason_for_advice()
    {
        (_campaign.Ceiling, _campaign.Granted) = (new(16L << 30, 0), new(1L << 30, 0));
        int work = _campaign.Add("work", new Resources(1000, 16L << 30));
        _campaign.Fail(work, "killed", code: ErrorCode.OutOfMemory, seconds: 7200);
        _campaign.Granted = new(2L << 30, 0);
        _campaign.Succeed(work, seconds: 3600, usage: new(0, 1500 * Mebibyte));

        AutomaticSavings saved = Assert.Single(AutomaticSavings.Of(_campaign.Trace()));

        Assert.Equal((2, 1), (saved.Attempts, saved.TooSmall));
        Assert.Equal(0.75, saved.SavedMemory!.Value, 6);
        Assert.True(CampaignStatistics.Of(_campaign.Trace()).Resources
            is [{ Suggestion: "", Requested.MemoryBytes: 2L << 30 }]);
        Assert.True(_campaign.Findings(ActivityState.Completed)
            is [{ Rule: "undersized", Evidence: "'work' was killed at its automatic limit of 1 GiB" }]);
    }

    [Fact]
    public void One_small_run_does_not_lower_a_request_that_other_campaigns_needed()
    {
        _campaign.Succeed(_campaign.Add("work", new Resources(1000, 8L << 30)), usage: new(0, 100 * Mebibyte));
        Dictionary<ActivityKind, KindPrediction> baselines =
            new() { [new("work", "shell")] = new(null, ScriptedCampaign.ModelOf(9, 1, 6L << 30)) };

        Assert.NotNull(CampaignStatistics.Of(_campaign.Trace()).Resources[0].Suggested);
        Assert.Null(CampaignStatistics.Of(_campaign.Trace(), baselines).Resources[0].Suggested);
    }

    [Theory]
    [InlineData(8192, 300, false)]
    [InlineData(0, 300, false)]
    [InlineData(310, 300, true)]
    public void A_step_with_a_canceled_activity_is_only_advised_to_raise_its_request(
        long memoryMib, long peakMib, bool isAdvised)
    {
        Resources needs = new(8000, memoryMib * Mebibyte);
        _campaign.Succeed(_campaign.Add("work-1", needs), usage: new(Second, peakMib * Mebibyte));
        _campaign.Mark(_campaign.Begin(_campaign.Add("work-2", needs), "a"), ActivityState.Canceled);

        Assert.Equal(
            isAdvised ? new Resources(8000, 480 * Mebibyte) : null,
            Assert.Single(CampaignStatistics.Of(_campaign.Trace()).Resources).Suggested);
    }

    [Fact]
    public void A_run_without_a_peak_keeps_the_request_of_its_step()
    {
        Resources needs = new(1000, 8L << 30);
        _campaign.Succeed(_campaign.Add("work-1", needs), usage: new(0, 100 * Mebibyte));
        _campaign.Succeed(_campaign.Add("work-2", needs));

        Assert.Equal("", Assert.Single(CampaignStatistics.Of(_campaign.Trace()).Resources).Suggestion);
    }

    [Fact]
    public void An_attempt_that_saved_a_checkpoint_is_not_wasted()
    {
        int step = _campaign.Fail(_campaign.Add("step"), "crashed", seconds: 2);
        _campaign.Facts = new StatusFacts { HasSavedCheckpoint = true };
        _campaign.Fail(step, "stopped", code: ErrorCode.TimedOut, seconds: 60);
        _campaign.Facts = null;
        _campaign.Succeed(step);

        Assert.Equal(2 * Second, CampaignStatistics.Of(_campaign.Trace()).Total.BadputMicros);
        Assert.Equal(2 * Second, _campaign.Findings(ActivityState.Completed).Sum(finding => finding.BadputMicros));
    }

    [Fact]
    public void Jobs_of_one_transformation_are_judged_by_their_own_requests()
    {
        ScriptedCampaign workflow = new() { IsFromPegasus = true };
        workflow.Succeed(workflow.Add("sh-wide", new Resources(4000), 120));
        workflow.Fail(workflow.Add("sh-slow", Resources.OneCore, 60), "late", code: ErrorCode.TimedOut, seconds: 60);
        workflow.Fail(workflow.Add("sh-big", new Resources(1000, 100 * Mebibyte)), "big", code: ErrorCode.OutOfMemory);

        Assert.Equal(
            "(sh-slow) exceeded its time limit of 1 min: use pegasus.maxwalltime=2; "
            + "(sh-big) ran out of memory: use pegasus.cores=1, pegasus.memory=160MB",
            Assert.Single(CampaignStatistics.Of(workflow.Trace()).Resources).Suggestion);
    }

    [Fact]
    public void A_late_result_is_neither_a_wait_nor_work()
    {
        _campaign.SucceedLate(_campaign.Add("work"), seconds: 20, delay: 56);

        CampaignStatistics stats = CampaignStatistics.Of(_campaign.Trace(ActivityState.Completed));

        Assert.Equal(
            (0, 20 * Second, 20 * Second),
            (stats.Total.WaitMicros.Max, stats.Total.RunMicros.Max, stats.Total.CumulativeMicros));
        Assert.Equal([new PathStep(0, "work", "a", 0, 0, 0, 76 * Second)], stats.CriticalPath);
    }

    [Fact]
    public void Absurd_figures_from_an_agent_do_not_overflow()
    {
        ProgramUsage absurd = new(long.MaxValue, long.MaxValue, long.MaxValue, long.MaxValue);
        _campaign.Succeed(_campaign.Add("w-1"), usage: absurd);
        _campaign.Succeed(_campaign.Add("w-2"), usage: absurd);

        GroupStatistics total = CampaignStatistics.Of(_campaign.Trace()).Total;

        Assert.Equal((long.MaxValue, long.MaxValue), (total.CpuMicros, total.PeakMemoryBytes.Total));
    }
}
