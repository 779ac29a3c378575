using Swarm.Analysis.Findings;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Model;
using Swarm.Sdk.Views;
using Xunit;

namespace Swarm.UnitTests.Analysis;

/// <summary>Advice on a cluster names the setting that helps, and time in a queue is no work.</summary>
public sealed class ClusterAdviceTests
{
    private readonly ScriptedCampaign _jobs = new() { Plugin = "slurm" };

    [Theory]
    [InlineData(180, false, "Raise its walltime, for example .With(\"walltime\", \"0:03:00\")")]
    [InlineData(
        100, false,
        "Raise its walltime, for example .With(\"walltime\", \"0:03:00\"), and keep .Within(…) at least as long")]
    [InlineData(0, true, "Raise its walltime with .With(\"walltime\", …)")]
    public void A_job_that_ran_out_of_walltime_is_told_to_raise_that(int limit, bool isArray, string advice)
    {
        _jobs.Facts = new StatusFacts { Cause = StatusCause.WallTimeEnded, IsOfPart = isArray };
        _jobs.Fail(_jobs.Add("job", Resources.OneCore, limit), "late", code: ErrorCode.TimedOut, seconds: 70);

        Assert.Equal(advice, StepsOf(_jobs)[1]);
        CampaignTrace trace = _jobs.Trace();
        ResourceUse use = ResourceAdvisor.Of(trace.Activities[0].Definition.Kind, trace.Activities, null, 0);
        Assert.Equal(0, use.SuggestedTimeLimitMicros);
    }

    [Theory]
    [InlineData(ErrorCode.ExitCode)]
    [InlineData(ErrorCode.TimedOut)]
    public void A_step_that_stopped_with_a_checkpoint_is_told_to_retry(ErrorCode code)
    {
        _jobs.Facts = new StatusFacts { ExitCode = code == ErrorCode.ExitCode ? 85 : null, HasSavedCheckpoint = true };
        _jobs.Fail(_jobs.Add("job"), "stopped", code: code);

        Assert.StartsWith("Allow more attempts with .Retry(n)", StepsOf(_jobs)[1]);
        Assert.DoesNotContain(StepsOf(_jobs), step => step.StartsWith("Correct", StringComparison.Ordinal));
    }

    [Fact]
    public void A_refused_Pegasus_job_is_told_its_profiles()
    {
        ScriptedCampaign workflow = new() { Plugin = "slurm", IsFromPegasus = true };
        workflow.Fail(workflow.Add("job"), "invalid partition", code: ErrorCode.PluginRefused);

        Assert.Contains("pegasus.queue", StepsOf(workflow)[1]);
    }

    [Fact]
    public void A_step_that_exhausted_its_host_is_told_that_it_needs_a_larger_one()
    {
        ScriptedCampaign steps = new();
        steps.Fail(steps.Add("hog"), "killed", code: ErrorCode.OutOfMemory, usage: new ProgramUsage(0, 1L << 30, 0, 0));

        Assert.StartsWith("Make it use less memory, or add a larger host", StepsOf(steps)[1]);
    }

    [Theory]
    [InlineData(ErrorCode.ExitCode, true)]
    [InlineData(ErrorCode.OutOfMemory, false)]
    [InlineData(ErrorCode.OutputMissing, false)]
    [InlineData(ErrorCode.CannotStart, false)]
    public void A_node_is_suspected_only_of_what_it_can_cause(ErrorCode code, bool isSuspected)
    {
        ScriptedCampaign steps = new() { Facts = new StatusFacts { Worker = "n2" } };
        steps.Fail(steps.Add("step"), "failed", code: code);

        Assert.Equal(isSuspected, StepsOf(steps).Any(step => step.Contains("--exclude", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_job_that_only_waited_in_the_queue_has_cost_no_time()
    {
        int job = _jobs.Begin(_jobs.Add("job"), "a", state: ActivityState.StagingIn);
        _jobs.Now = 40;
        Assert.Equal((0, 40 * ScriptedCampaign.Second), BusyAndWait());

        _jobs.Mark(job, ActivityState.Canceled, ErrorCode.Canceled);

        Assert.Equal((0, 40 * ScriptedCampaign.Second), BusyAndWait());
        Assert.Equal(0, Assert.Single(_jobs.Findings()).BadputMicros);

        (long, long) BusyAndWait()
        {
            TracedAttempt attempt = _jobs.Trace(ActivityState.Running).Activities[0].Latest!;
            return (attempt.BusyMicros(ScriptedCampaign.At(40)), attempt.WaitMicros(ScriptedCampaign.At(40)));
        }
    }

    [Fact]
    public void A_job_that_idle_workers_may_block_is_a_finding()
    {
        _jobs.Begin(_jobs.Add("job"), "a", state: ActivityState.StagingIn);
        CampaignWait wait = new("job", 1, "queued", "lower --min")
        {
            Facts = StatusFacts.Of(new Wait(WaitKind.IdleWorkers, "cpu")),
        };

        Assert.Equal(
            "'job' waits for room that the idle workers of group 'cpu' may hold",
            Assert.Single(_jobs.Findings(ActivityState.Running, new AnalysisContext { Waits = [wait] })).Title);
    }

    [Theory]
    [InlineData(ErrorCode.None, true)]
    [InlineData(ErrorCode.Skipped, false)]
    public void A_hook_without_its_event_is_no_unsubmitted_job(ErrorCode code, bool isDone) =>
        Assert.Equal(isDone, JobCounts.IsDone(ActivityState.Skipped, code));

    private static string[] StepsOf(ScriptedCampaign campaign) =>
        [.. Assert.Single(campaign.Findings()).NextSteps.Select(step => step.Text)];
}
