using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>What the next attempt gets after a failure: higher limits, a delay, and the last checkpoint.</summary>
public sealed class RetryPolicyTests
{
    private const long Mebibyte = 1 << 20;

    private static readonly ActivitySpec s_step = new()
    {
        Name = "step",
        Plugin = "noop",
        Resources = new Resources(1000, 100 * Mebibyte),
        TimeLimit = TimeSpan.FromMinutes(10),
        Retries = 5,
    };

    private readonly LogBuilder _log = new(memoryBytes: 300 * Mebibyte);
    private readonly MemberKey _a;

    public RetryPolicyTests() => _a = _log.Found("a");

    [Fact]
    public void Only_the_exceeded_limit_grows_and_never_beyond_agent_capacity()
    {
        CampaignRecord campaign = Submit(s_step with { RetryPolicy = new RetryPolicy(200, 150) });

        Assert.Equal("failed; tail", Fail(campaign, ErrorCode.ExitCode));
        Assert.Equal("failed; retrying with 200 MiB of memory; tail", Fail(campaign, ErrorCode.OutOfMemory));
        Assert.Equal("failed; retrying with a time limit of 900 s; tail", Fail(campaign, ErrorCode.TimedOut));
        Assert.Contains("300 MiB of memory, the most that an agent allows", Fail(campaign, ErrorCode.OutOfMemory));

        ActivitySpec next = OrderOf(campaign).Spec;
        Assert.Equal((300 * Mebibyte, TimeSpan.FromMinutes(15)), (next.Resources.MemoryBytes, next.TimeLimit));
    }

    [Fact]
    public void The_walltime_of_a_batch_job_grows_with_the_time_limit()
    {
        CampaignRecord campaign = Submit(s_step with
        {
            Options = new Dictionary<string, string> { ["walltime"] = "20:00:00" },
            RetryPolicy = new RetryPolicy(TimePercent: 200),
        });
        Assert.Equal("20:00:00", AttemptLimits.ForJob(OrderOf(campaign)).Options["walltime"]);

        Fail(campaign, ErrorCode.TimedOut);

        Assert.Equal("1.16:00:00", AttemptLimits.ForJob(OrderOf(campaign)).Options["walltime"]);
    }

    [Theory]
    [InlineData("0:01:00", "0.00:09:00")]
    [InlineData("48:00:00", "18.00:00:00")]
    [InlineData("1-00:00:00", "9.00:00:00")]
    public void A_walltime_grows_without_a_time_limit_and_survives_a_snapshot(string walltime, string raised)
    {
        CampaignRecord campaign = Submit(s_step with
        {
            Plugin = "slurm",
            TimeLimit = null,
            Options = new Dictionary<string, string> { ["walltime"] = walltime },
            RetryPolicy = new RetryPolicy(TimePercent: 300),
        });

        Assert.Contains("retrying with a walltime of", Fail(campaign, ErrorCode.TimedOut));
        Fail(campaign, ErrorCode.TimedOut);

        ActivitySpec next = AttemptLimits.ForJob(OrderOf(CampaignRecord.Load(campaign.Save())));
        Assert.Equal((raised, null), (next.Options["walltime"], next.TimeLimit));
    }

    [Fact]
    public void Failed_elements_stop_an_array_only_when_no_retry_is_left()
    {
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.New(), "c", [s_step with { Retries = 1 }], [], new CampaignSettings { StopAfterFailures = 3 });
        _log.Read("a", new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
        CampaignRecord campaign = _log.State.Ledger.Find(graph.Id)!;
        Assert.Null(OrderOf(campaign).MaxFailedElements);

        Fail(campaign, ErrorCode.ExitCode);

        Assert.Equal(3, OrderOf(campaign).MaxFailedElements);
    }

    [Theory]
    [InlineData("slurm", "walltime", true)]
    [InlineData("slurm", "at-once", true)]
    [InlineData("lsf", "partition", true)]
    [InlineData("map", "tries", true)]
    [InlineData("slurm", "flags", false)]
    [InlineData("slurm", "tasks-per-node", false)]
    [InlineData("own", "account", false)]
    public void A_resume_keeps_elements_if_an_option_is_only_a_request(string plugin, string option, bool keeps)
    {
        ActivitySpec With(string value) => s_step with
        {
            Plugin = plugin,
            Retries = 0,
            Options = new Dictionary<string, string> { ["count"] = "3", [option] = value },
        };
        CampaignRecord first = Submit(With("1"));
        Fail(first, ErrorCode.TimedOut);

        Assert.Equal(keeps, _log.State.Ledger.Finder.FindElements(Submit(With("2"), first.Graph.Id), 0) is not null);
    }

    [Fact]
    public void A_checkpoint_that_an_attempt_has_only_restored_does_not_count_as_saved()
    {
        RunOrder order = OrderOf(Submit(s_step)) with { Checkpoint = Checkpoint(1) };

        Assert.Equal(
            (false, "its checkpoint has not advanced since this attempt began"),
            Checkpointer.Describe(order, Checkpoint(1), wasSkipped: false));
        Assert.True(Checkpointer.Describe(order, Checkpoint(1), wasSkipped: true).IsSaved);
        Assert.True(Checkpointer.Describe(order, Checkpoint(2), wasSkipped: false).IsSaved);
    }

    [Fact]
    public void The_delay_doubles_and_a_manual_retry_starts_at_once()
    {
        CampaignRecord campaign = Submit(s_step with
        {
            Retries = 3,
            RetryPolicy = new RetryPolicy(Delay: TimeSpan.FromSeconds(30)),
        });

        foreach (long seconds in (long[])[30, 60, 120])
        {
            Assert.Contains($"retrying in {seconds} s", Fail(campaign, ErrorCode.ExitCode));
            Assert.Equal(seconds * 1_000_000, campaign.Activities[0].RemainingBackoffMicros(_log.State.BrokerMicros));
        }

        Fail(campaign, ErrorCode.ExitCode);
        _log.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        Assert.Equal(0, campaign.Activities[0].RemainingBackoffMicros(_log.State.BrokerMicros));
    }

    [Fact]
    public void No_agent_starts_a_retry_before_its_delay_is_over()
    {
        SoloSwarm swarm = new();
        swarm.Submit(new ActivitySpec
        {
            Name = "step",
            Plugin = "noop",
            Retries = 1,
            RetryPolicy = new RetryPolicy(Delay: TimeSpan.FromSeconds(30)),
        });

        swarm.Fail(swarm.Runs[0]);
        swarm.Pass(29_000_000);
        Assert.Single(swarm.Runs);
        swarm.Pass(3_000_000);
        Assert.Equal(2, swarm.Runs.Count);
    }

    [Fact]
    public void Only_the_attempt_holder_sets_the_checkpoint_and_completion_drops_it()
    {
        CampaignRecord campaign = Submit(s_step with { Checkpoint = new CheckpointPolicy(["state"]) });
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 0, _a);
        void Report(int step) => _log.Read("a", new LogEntry.Running(
            _a, [new RunReport(activity, attempt, ActivityState.Running) { Checkpoint = Checkpoint(step) }]));

        Report(1);
        _log.End((activity, attempt), _a, new ActivityOutcome.Failed(ErrorCode.ExitCode, "", RunFigures.None));
        Report(2);
        Assert.Equal(Checkpoint(1).Files.Digest, OrderOf(campaign).Checkpoint!.Files.Digest);

        _log.Run(campaign.Graph, 0, new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None));
        Assert.Empty(campaign.Checkpoints.Current);
        Assert.Equal(Checkpoint(1).Files.Digest, Assert.Single(campaign.Checkpoints.Superseded).Digest);
    }

    [Theory]
    [InlineData(true, ActivityState.Queued)]
    [InlineData(false, ActivityState.Failed)]
    public void An_activity_may_be_preempted_any_number_of_times_while_its_checkpoint_advances(
        bool advances, ActivityState state)
    {
        CampaignRecord campaign = Submit(s_step with { Checkpoint = new CheckpointPolicy(["state"]) });

        for (int i = 0; i < 20 && !campaign.IsFinal; i++)
        {
            Interrupt(campaign, Checkpoint(advances ? i : 0));
        }

        Assert.Equal(state, campaign.Activities[0].State);
    }

    [Fact]
    public void A_resumed_campaign_continues_from_the_checkpoint_of_an_unchanged_activity()
    {
        ActivitySpec step = s_step with { Checkpoint = new CheckpointPolicy(["state"]) };
        CampaignRecord first = Submit(step);
        Interrupt(first, Checkpoint(1));

        CampaignRecord longer = Submit(step with { TimeLimit = TimeSpan.FromHours(2) }, first.Graph.Id);
        CampaignRecord changed = Submit(step with { Arguments = ["other"] }, first.Graph.Id);

        Assert.NotNull(OrderOf(longer).Checkpoint);
        Assert.Null(OrderOf(changed).Checkpoint);
    }

    private static SavedCheckpoint Checkpoint(int step) =>
        new(OutputManifest.Of([new OutputFile("state", 1, Digest.Of([(byte)step]), false)]), Digest.Of([]));

    private CampaignRecord Submit(ActivitySpec spec, CampaignId? resumes = null) =>
        _log.Submit(CampaignOwner.Local, resumes, [spec]);

    private static RunOrder OrderOf(CampaignRecord campaign) =>
        campaign.OrderOf(0, campaign.Activities[0].Attempt);

    private void Interrupt(CampaignRecord campaign, SavedCheckpoint checkpoint)
    {
        (ActivityId activity, Attempt attempt) = _log.Assign(campaign.Graph, 0, _a);
        RunResult result = new(activity, attempt, new ActivityOutcome.Released(ErrorCode.Draining, "draining"));
        _log.Read("a", new LogEntry.Finished(_a, [result with { Checkpoint = checkpoint }]));
    }

    private string Fail(CampaignRecord campaign, ErrorCode code)
    {
        _log.Run(campaign.Graph, 0, new ActivityOutcome.Failed(code, "failed; tail", RunFigures.None));
        return _log.LastResult.Changes[0].Message;
    }
}
