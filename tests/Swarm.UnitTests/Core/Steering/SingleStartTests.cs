using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation.Losses;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core.Steering;

/// <summary>The log grants an activity that starts at most once one start, and another only on request.</summary>
public sealed class SingleStartTests
{
    private static readonly ActivityOutcome s_drained = new ActivityOutcome.Released(ErrorCode.Draining, "drained");
    private static readonly ActivitySpec s_measure = SteeringLog.Step("measure") with { StartsOnce = true };

    private readonly SteeringLog _log = new();

    public static TheoryData<string> Scenarios => [.. StartCommand.Cases];

    [Theory]
    [MemberData(nameof(Scenarios))]
    [Trait("Tier", "Full")]
    public void A_simulated_swarm_starts_it_again_only_on_request(string name) =>
        Assert.Null(Record.Exception(() => StartCommand.Run(name)));

    [Fact]
    public void An_attempt_that_ends_before_its_grant_costs_no_start()
    {
        CampaignRecord campaign = _log.Submit(null, s_measure);
        (ActivityId activity, Attempt first) = _log.Builder.Assign(campaign.Graph, 0, _log.A);
        _log.Builder.End((activity, first), _log.A, s_drained);

        Ask(_log.A, activity, first);
        Assert.False(campaign.Starts.IsUsed(0));
        Attempt second = Start(campaign, 0, _log.B).Attempt;

        Assert.Equal((false, true), (campaign.Starts.IsGranted(0, first), campaign.Starts.IsGranted(0, second)));
    }

    [Fact]
    public void Only_the_holder_gets_the_grant_and_may_ask_twice()
    {
        CampaignRecord campaign = _log.Submit(null, s_measure);
        (ActivityId activity, Attempt attempt) = _log.Builder.Assign(campaign.Graph, 0, _log.A);

        Ask(_log.B, activity, attempt);
        Assert.False(campaign.Starts.IsUsed(0));
        Ask(_log.A, activity, attempt);
        Ask(_log.A, activity, attempt);

        Assert.Equal((Assigned, true), (campaign.Activities[0].State, campaign.Starts.IsGranted(0, attempt)));
    }

    [Fact]
    public void An_interruption_fails_it_with_the_cause_and_the_remedy()
    {
        CampaignRecord campaign = _log.Submit(null, s_measure, SteeringLog.Step("use", "measure"));

        _log.Builder.End(Start(campaign, 0, _log.A), _log.A, s_drained);

        CampaignChange end = _log.Builder.LastResult.Changes[0];
        Assert.Equal((Failed, ErrorCode.AlreadyStarted, ErrorCode.Draining), (end.State, end.Code, end.Facts.LastCode));
        Assert.Equal("drained; it starts at most once, unless you run 'swarm campaign retry c0 @0'", end.Message);
        Assert.Equal((Skipped, Failed), (campaign.Activities[1].State, campaign.State));
    }

    [Fact]
    public void A_restarted_agent_keeps_its_attempt_and_an_eviction_ends_it()
    {
        CampaignRecord campaign = _log.Submit(null, s_measure);
        Attempt attempt = Start(campaign, 0, _log.B).Attempt;

        MemberKey restarted = _log.Builder.Join("b");
        _log.Builder.Install([_log.A, _log.C], _log.A, restarted, _log.C);
        Assert.Equal((restarted, attempt), (campaign.Activities[0].Holder, campaign.Activities[0].Attempt));
        _log.Builder.Read("a", new LogEntry.MemberEvicted(restarted.Agent, "gone"));
        _log.Builder.Install([_log.A, _log.C], _log.A, _log.C);

        Assert.Equal(Failed, campaign.Activities[0].State);
    }

    [Fact]
    public void A_retry_spares_it_and_what_needs_it_unless_it_is_named()
    {
        CampaignRecord campaign =
            _log.Submit(null, s_measure, SteeringLog.Step("use", "measure"), SteeringLog.Step("other"));
        _log.Builder.End(Start(campaign, 0, _log.A), _log.A, s_drained);
        _log.Fail(campaign, 2);

        _log.Builder.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));
        Assert.Equal([Failed, Skipped, Queued], SteeringLog.StatesOf(campaign));
        Assert.Equal([0], new CampaignQueries(campaign).SparedByRetry([]));
        _log.Builder.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, [1]));
        Assert.Equal("there is nothing to retry", _log.Builder.LastResult.IgnoreReason);
        _log.Builder.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, [0]));
        Assert.Equal([Queued, Created, Queued], SteeringLog.StatesOf(campaign));

        _log.AssertSnapshotIsExact();
        _log.Builder.End(Start(campaign, 0, _log.B), _log.B, s_drained);
        Assert.Equal(Failed, campaign.Activities[0].State);
    }

    [Fact]
    public void A_resume_is_refused_while_one_runs_and_afterwards_releases_its_optional_reader_once()
    {
        ActivitySpec reader = SteeringLog.Step("use", "measure");
        reader = reader with { Inputs = [reader.Inputs[0] with { IsIfCompleted = true }] };
        CampaignRecord first = _log.Submit(null, s_measure, reader);
        (ActivityId, Attempt) started = Start(first, 0, _log.A);

        Assert.Null(_log.Submit(first, s_measure, reader));
        Assert.Contains("is still running 'measure'", _log.Builder.LastResult.IgnoreReason);
        _log.Builder.End(started, _log.A, s_drained);
        CampaignRecord second = _log.Submit(first, s_measure, reader);

        Assert.Equal([Failed, Queued], SteeringLog.StatesOf(second));
        Assert.Single(_log.Builder.LastResult.Changes, change => change.State == Queued);
        Assert.StartsWith("it has started in c0", second.RootCauseMessage);
        _log.AssertSnapshotIsExact();
    }

    [Fact]
    public void A_rerun_that_was_not_reached_still_counts_and_an_unmarked_run_counts_as_a_start()
    {
        CampaignRecord unmarked = _log.Submit(null, s_measure with { StartsOnce = false });
        _log.Fail(unmarked, 0);
        CampaignRecord marked = _log.Submit(unmarked, s_measure);
        Assert.Equal(Failed, marked.State);
        CampaignRecord forced = _log.Submit(marked, s_measure with { IsForced = true });
        _log.Builder.Read("a", new LogEntry.CampaignCanceled(forced.Graph.Id, ""));

        CampaignRecord last = _log.Submit(forced, s_measure);

        Assert.True(last.Starts.IsGranted(0, Start(last, 0, _log.A).Attempt));
    }

    [Fact]
    public void The_readers_of_readers_wait_for_its_absent_holder_through_other_changes_of_the_view()
    {
        CampaignRecord campaign = _log.Submit(
            null, s_measure, SteeringLog.Step("derive", "measure"), SteeringLog.Step("use", "derive"));
        _log.Builder.End(Start(campaign, 0, _log.B), _log.B, SteeringLog.Success());
        _log.Builder.Run(campaign.Graph, 1, _log.B, SteeringLog.Success());
        _log.Builder.Install([_log.A, _log.C], _log.A, _log.C);
        (ActivityId reader, Attempt attempt) = _log.Builder.Assign(campaign.Graph, 2, _log.A);
        ActivityOutcome missing = new ActivityOutcome.Released(ErrorCode.InputMissing, "") { MissingProducer = 1 };
        LostOutput[] lost = [new(1, Attempt.First, false), new(0, Attempt.First, false)];

        _log.Builder.Read("a", new LogEntry.Finished(_log.A, [new(reader, attempt, missing) { Lost = lost }]));
        _log.Builder.Install([_log.A, _log.C], _log.A, _log.C, _log.Builder.Join("d"));

        Assert.Equal([Completed, Completed, Queued], SteeringLog.StatesOf(campaign));
        long left = _log.Builder.State.Ledger.WaitOf(campaign, 2)!.Value.UntilMicros - _log.Builder.State.BrokerMicros;
        Assert.InRange(left, LeaseRule.IrreplaceableMicros - 10_000_000, LeaseRule.IrreplaceableMicros);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_runs_on_whatever_becomes_of_an_input_that_is_made_again(bool isRemade)
    {
        CampaignRecord campaign = _log.Submit(
            null, SteeringLog.Step("spot"), SteeringLog.Step("measure", "spot") with { StartsOnce = true });
        _log.Complete(campaign, 0);
        (ActivityId, Attempt) run = Start(campaign, 1, _log.B);
        _log.Builder.Read(
            "a", new LogEntry.CampaignRetried(campaign.Graph.Id, []) { Lost = [new(0, Attempt.First, true)] });

        _log.Builder.Run(
            campaign.Graph,
            0,
            isRemade ? SteeringLog.Success(1) : new ActivityOutcome.Failed(ErrorCode.ExitCode, "bad", RunFigures.None));
        Assert.StartsWith(
            isRemade ? "its outputs differ from those that 'measure' has read" : "bad",
            Assert.Single(_log.Builder.LastResult.Changes).Message);
        _log.Builder.End(run, _log.B, SteeringLog.Success());

        Assert.Equal((Completed, isRemade ? Completed : Failed), (campaign.Activities[1].State, campaign.State));
    }

    [Fact]
    public void An_older_protocol_ignores_the_setting()
    {
        LogBuilder log = new();
        MemberKey a = log.Found("a", ProtocolVersion.StartControls - 1);
        CampaignRecord campaign = log.Submit(CampaignOwner.Local, null, [s_measure with { Name = "old" }]);
        (ActivityId activity, Attempt attempt) = log.Assign(campaign.Graph, 0, a);

        log.Read("a", new LogEntry.Running(a, [RunReport.AskingToStart(activity, attempt)]));
        log.End((activity, attempt), a, s_drained);

        Assert.Equal((Queued, true), (campaign.Activities[0].State, campaign.Starts.IsEmpty));
    }

    [Fact]
    public void Settings_that_need_another_start_are_refused()
    {
        ActivitySpec[] conflicts =
        [
            s_measure with { Retries = 1 },
            s_measure with { Checkpoint = new(["state"]) },
            s_measure with { IsIntermediate = true },
            s_measure with { IsRepeatable = true },
            s_measure with { Hook = new(HookEvent.End) },
            s_measure with { NeedsApproval = true },
            s_measure with { Pause = new(1, 0) },
        ];

        Assert.All(conflicts, spec => Assert.Contains(
            "it starts at most once, but",
            Assert.Throws<CampaignInvalidException>(() => _log.Submit(null, spec)).Message));
    }

    private (ActivityId Activity, Attempt Attempt) Start(CampaignRecord campaign, int index, MemberKey agent)
    {
        (ActivityId activity, Attempt attempt) = _log.Builder.Assign(campaign.Graph, index, agent);
        Ask(agent, activity, attempt);
        return (activity, attempt);
    }

    private void Ask(MemberKey agent, ActivityId activity, Attempt attempt) => _log.Builder.Read(
        agent.Agent.Text, new LogEntry.Running(agent, [RunReport.AskingToStart(activity, attempt)]));
}
