using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.Losses;
using Xunit;
using static Swarm.Model.ActivityState;
using static Swarm.UnitTests.Core.Steering.SteeringLog;

namespace Swarm.UnitTests.Core.Steering;

/// <summary>Which appends an open campaign takes, and how it ends.</summary>
public sealed class AppendTests
{
    private static readonly CampaignId s_id = CampaignId.Parse("open");

    private static readonly ActivitySpec s_program = Step("program") with
    {
        Steers = new(new() { Plugins = ["noop"], MaxActivities = 3, Data = ["a://shared"] }, ["token"]),
    };

    private readonly SteeringLog _log = new();

    public static TheoryData<string> Scenarios => [.. ProgramCommand.Cases];

    public static TheoryData<string> Stops => [.. SafeStopCommand.Cases];

    public static TheoryData<string> Holds => [.. InstrumentCommand.Cases];

    public static TheoryData<string> Services => [.. ServiceCommand.Cases];

    private CampaignRecord Campaign => _log.Builder.State.Ledger.Find(s_id)!;

    private CampaignAppend Next => new(s_id, Campaign.Program!.Appends + 1, Writer: 7);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Simulated_programs_survive_their_hosts(ulong seed)
    {
        Simulator simulator = new(
            seed, new SimOptions { IsSteered = true, HasSnapshots = true, HasValues = true, IsRemaking = true });

        simulator.Run();

        Assert.True(simulator.World.Monitor.Steering!.Rounds > 0);
        Assert.NotEmpty(simulator.World.Runs.Starts!.Started);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(14)]
    [InlineData(21)]
    public void Simulated_services_and_holds_survive_random_faults(ulong seed)
    {
        Simulator simulator = new(
            seed, new SimOptions { Scale = SimScale.Small, IsSteered = true, HasServices = true, HasSnapshots = true });

        simulator.Run();

        Assert.True(simulator.World.Monitor.Steering!.Rounds > 0);
    }

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void A_simulated_host_does_only_what_the_owner_has_signed(string name) =>
        Assert.Null(Record.Exception(() => ProgramCommand.Run(name)));

    [Theory]
    [MemberData(nameof(Stops))]
    public void A_simulated_program_stops_safely_and_its_past_stands(string name) =>
        Assert.Null(Record.Exception(() => SafeStopCommand.Run(name)));

    [Theory]
    [MemberData(nameof(Holds))]
    public void Simulated_campaigns_share_an_instrument_and_its_agent(string name) =>
        Assert.Null(Record.Exception(() => InstrumentCommand.Run(name)));

    [Theory]
    [MemberData(nameof(Services))]
    public void A_simulated_service_gets_its_calls_in_order_and_is_never_silently_reset(string name) =>
        Assert.Null(Record.Exception(() => ServiceCommand.Run(name)));

    [Fact]
    public void A_snapshot_has_a_stop_and_what_stands()
    {
        Open(Step("first"), Step("unwanted"));
        Append(Next with { HasCleanUp = true, Canceled = ["unwanted"], CleanUps = ["first"] });

        _log.Builder.Read("a", new LogEntry.CampaignCanceled(s_id, "enough") { IsSafe = true });

        Assert.Equal((true, "enough"), (Campaign.IsOpen, Campaign.Program!.Stop?.Reason));
        _log.AssertSnapshotIsExact();
    }

    [Fact]
    public void Only_the_first_append_of_each_number_counts_and_none_may_be_left_out()
    {
        Open(Step("first"));
        CampaignAppend one = Next with { Activities = [Step("second", "first")] };

        Assert.Equal("the campaign has 0 appends", Append(one with { Number = 2 }));
        Assert.Null(Append(one));
        Assert.Equal("the campaign has 1 appends", Append(one with { Writer = 8, Activities = [Step("other")] }));

        Assert.Equal([Queued, Created], StatesOf(Campaign));
        Assert.Equal((1, 7), (Campaign.Program!.Appends, Campaign.Program.Writer));
        _log.AssertSnapshotIsExact();
    }

    [Fact]
    public void An_invalid_append_has_no_effect_at_all()
    {
        Open(Step("first"));

        Assert.NotNull(Append(Next with
        {
            Activities = [Step("good"), Step("first")],
            Canceled = ["first"],
            State = ProgramState.Completed,
        }));

        Assert.Equal([Queued], StatesOf(Campaign));
        Assert.Equal((0, true), (Campaign.Program!.Appends, Campaign.IsOpen));
    }

    [Fact]
    public void An_operator_cannot_add_to_another_users_campaign()
    {
        Open(Step("first"));
        Requester other = new(new CampaignOwner("other", [CampaignOwner.Operators]), 1);

        _log.Builder.Read("a", new LogEntry.CampaignAppended(Next, default, 1) { Requester = other });

        Assert.Equal("only the owner of a campaign may add to it", _log.Builder.LastResult.IgnoreReason);
    }

    [Fact]
    public void Only_the_holder_of_the_programs_attempt_can_append()
    {
        Open(s_program);
        (ActivityId program, Attempt first) = _log.Builder.Assign(Campaign.Graph, 0, _log.B);

        Assert.NotNull(Append(Next));
        Assert.NotNull(Append(Next, "a", first));
        Assert.Null(Append(Next, "b", first));
        _log.Builder.End((program, first), _log.B, new ActivityOutcome.Released(ErrorCode.Draining, "drained"));
        Assert.NotNull(Append(Next, "b", first));
        Attempt second = _log.Builder.Assign(Campaign.Graph, 0, _log.C).Attempt;

        Assert.NotNull(Append(Next, "c", first));
        Assert.Null(Append(Next with { Activities = [Step("added")] }, "c", second));
        Assert.True(Campaign.Graph.Activities[1].IsGenerated);
    }

    [Theory]
    [InlineData("within", null)]
    [InlineData("plugin", "Plugins")]
    [InlineData("secret", "Secrets")]
    [InlineData("input", "Data")]
    [InlineData("count", "MaxActivities")]
    [InlineData("program", "it cannot run the campaign's program")]
    public void A_host_adds_only_what_the_bounds_allow(string excess, string? refusal)
    {
        Open(s_program);
        Attempt attempt = _log.Builder.Assign(Campaign.Graph, 0, _log.B).Attempt;
        ActivitySpec step = Step("added") with
        {
            Plugin = excess == "plugin" ? "shell" : "noop",
            Inputs = [ActivityInput.Of(DataRef.Parse(excess == "input" ? "a://private/x" : "a://shared/x"))],
            Options = new Dictionary<string, string>
            {
                [EnvironmentOptions.Secrets] = excess == "secret" ? "KEY=other" : "KEY=token",
            },
            Steers = excess == "program" ? s_program.Steers : null,
        };
        ActivitySpec[] added = excess == "count" ? [step, Step("y"), Step("z")] : [step];

        string? reason = Append(Next with { Activities = added }, "b", attempt);

        Assert.Contains(refusal ?? "taken", reason ?? "taken");
        Assert.Equal(refusal is null ? 2 : 1, Campaign.Activities.Length);
    }

    [Fact]
    public void It_and_its_end_hook_wait_for_the_last_append()
    {
        Open(Step("first"), Step("closing") with { Hook = new(HookEvent.End) });
        _log.Complete(Campaign, 0);
        Assert.Equal([Completed, Created], StatesOf(Campaign));

        Append(Next with { Activities = [Step("last")], State = ProgramState.Completed });
        Assert.Equal([Completed, Created, Queued], StatesOf(Campaign));
        Assert.Equal("the campaign is not open", Append(Next));
        _log.Complete(Campaign, 2);
        _log.Complete(Campaign, 1);

        Assert.Equal(Completed, Campaign.State);
    }

    [Theory]
    [InlineData("bad", Completed, "")]
    [InlineData("reader", Completed, "")]
    [InlineData(null, Failed, "failure 0")]
    public void A_failure_counts_unless_the_program_has_seen_it_or_its_effect(
        string? handled, ActivityState end, string cause)
    {
        Open(Step("bad"), Step("reader", "bad"), Step("unwanted"));
        _log.Fail(Campaign, 0);
        Append(Next with { Canceled = ["unwanted"] });
        _log.AssertSnapshotIsExact();

        Append(Next with { State = ProgramState.Completed, Handled = handled is null ? [] : [handled] });

        Assert.Equal((end, cause), (Campaign.State, Campaign.RootCauseMessage));
        Assert.Equal(handled is null ? 2 : 0, new CampaignQueries(Campaign).CountRetried([]));
    }

    [Fact]
    public void A_failed_program_cancels_its_steps_and_cannot_be_retried()
    {
        Open(Step("first"));

        Append(Next with { State = ProgramState.Failed, Message = "it threw" });

        Assert.Equal([Canceled], StatesOf(Campaign));
        Assert.Equal((Failed, "its program has failed: it threw"), (Campaign.State, Campaign.RootCauseMessage));
        Assert.Equal(0, new CampaignQueries(Campaign).CountRetried([0]));
    }

    [Fact]
    public void The_failure_of_the_programs_activity_leaves_it_open_with_its_steps()
    {
        Open(s_program, Step("first"));

        _log.Fail(Campaign, 0);

        Assert.Equal([Failed, Queued], StatesOf(Campaign));
        Assert.Equal(ProgramState.Absent, Campaign.Program!.State);
    }

    [Fact]
    public void A_program_that_makes_progress_outlasts_any_number_of_kills()
    {
        Open(s_program with { Steers = new(new() { Plugins = ["noop"] }, []) });

        for (int round = 0; round < 2 * _log.Builder.State.Limits.MaxReleases; round++)
        {
            MemberKey host = new[] { _log.A, _log.B, _log.C }[round % 3];
            (ActivityId program, Attempt attempt) = _log.Builder.Assign(Campaign.Graph, 0, host);
            Assert.Null(Append(Next with { Activities = [Step($"round{round}")] }, host.Agent.Text, attempt));
            _log.Builder.End(
                (program, attempt), host, new ActivityOutcome.Failed(ErrorCode.Signal, "", RunFigures.None));
        }

        Assert.Equal((Queued, true), (Campaign.Activities[0].State, Campaign.IsOpen));
    }

    [Fact]
    public void Its_host_can_have_lost_results_made_again_but_not_failures_or_single_starts()
    {
        Open(s_program, Step("lost"), Step("bad"), Step("once") with { StartsOnce = true });
        _log.Complete(Campaign, 1);
        _log.Fail(Campaign, 2);
        _log.Builder.Run(Campaign.Graph, 3, _log.C, Success());
        LogEntry.CampaignRetried retried = new(s_id, [2, 3])
        {
            Attempt = _log.Builder.Assign(Campaign.Graph, 0, _log.B).Attempt,
            Lost = [new(1, Attempt.First, true), new(3, Attempt.First, true)],
        };

        _log.Builder.Read("c", retried);
        Assert.Equal("its author does not run the campaign's program", _log.Builder.LastResult.IgnoreReason);
        _log.Builder.Read("b", retried);

        Assert.Equal([Assigned, Queued, Failed, Completed], StatesOf(Campaign));
        Assert.True(Campaign.Starts.IsUsed(3));
    }

    [Fact]
    public void The_program_leaves_all_cores_of_its_agent_to_the_steps()
    {
        SoloSwarm swarm = new(plugins: [Expansion.Plugin, "noop"]);

        swarm.Append(Submission([s_program with { Resources = new(MilliCores: 1), Priority = 1 }, Step("whole")]));
        swarm.Pass(1_000_000);

        Assert.Equal(["program", "whole"], swarm.Runs.Select(run => run.Spec.Name));
    }

    [Fact]
    public void A_cancellation_ends_it_although_all_its_steps_have_completed()
    {
        Open(Step("first"));
        _log.Complete(Campaign, 0);

        _log.Builder.Read("a", new LogEntry.CampaignCanceled(s_id, ""));

        Assert.Equal((Canceled, "the campaign is not open"), (Campaign.State, Append(Next)));
    }

    [Fact]
    public void The_first_value_of_a_step_that_runs_again_is_kept()
    {
        Open(Step("source"), Step("value", "source"));
        _log.Complete(Campaign, 0);
        ActivityOutcome.Succeeded logged = Success();
        _log.Builder.Run(Campaign.Graph, 1, logged with { Outputs = logged.Outputs with { Content = [0] } });

        _log.Builder.Read("a", new LogEntry.CampaignRetried(s_id, []) { Lost = [new(0, Attempt.First, true)] });
        _log.Builder.Run(Campaign.Graph, 0, Success(content: 1));

        Assert.Equal([Completed, Queued], StatesOf(Campaign));
        Assert.Equal([0], new CampaignQueries(Campaign).ValueOf(1, Attempt.First));
        _log.AssertSnapshotIsExact();
    }

    [Fact]
    public void An_older_protocol_takes_it_as_closed()
    {
        LogBuilder log = new();
        log.Found("a", ProtocolVersion.OpenCampaigns - 1);
        log.Read("a", Submission([Step("first")]));

        log.Read("a", new LogEntry.CampaignAppended(new(s_id, 1, 7), default, 1));

        Assert.NotNull(log.LastResult.IgnoreReason);
        Assert.Null(log.State.Ledger.Find(s_id)!.Program);
    }

    private static LogEntry.CampaignSubmitted Submission(ActivitySpec[] steps) =>
        new(CampaignGraph.Create(s_id, "open", steps, [], new() { IsOpen = true }), Digest.Of([1]))
        {
            Owner = CampaignOwner.Local,
        };

    private void Open(params ActivitySpec[] steps) => _log.Builder.Read("a", Submission(steps));

    // Returns why it is ignored.
    private string? Append(CampaignAppend append, string author = "a", Attempt? attempt = null)
    {
        _log.Builder.Read(author, new LogEntry.CampaignAppended(append, default, 1) { Attempt = attempt });
        return _log.Builder.LastResult.IgnoreReason;
    }
}
