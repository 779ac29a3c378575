using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation.Losses;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>Lost results are computed again together, after a wait for their holder, at no cost to readers.</summary>
public sealed class LostOutputTests
{
    private const long Hour = 3600;

    private readonly LogBuilder _log = new();
    private readonly MemberKey[] _stayers;
    private readonly MemberKey _holder;
    private CampaignRecord _campaign = null!;

    public LostOutputTests()
    {
        _stayers = [_log.Found("a"), .. "bcd".Select(name => _log.Join($"{name}"))];
        _holder = _log.Join("holder");
        _log.Install([_stayers[0]], [.. _stayers, _holder]);
    }

    public static TheoryData<string> Cases => [.. LossCase.All.Select(one => one.Name)];

    private ActivityState[] States => [.. _campaign.Activities.ToArray().Select(activity => activity.State)];

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait("Tier", "Full")]
    public void A_simulated_swarm_recovers_within_half_again_of_the_ideal(string name)
    {
        LossCase loss = LossCase.All.Single(one => one.Name == name);

        Assert.Null(LossCommand.Check(loss, LossRun.Of(loss, 1, ProtocolVersion.Latest)));
    }

    [Theory]
    [InlineData(ProtocolVersion.LostOutputs - 1, Failed)]
    [InlineData(ProtocolVersion.LostOutputs, Completed)]
    public void A_gather_of_twelve_lost_parts_completes_from_protocol_10(int protocol, ActivityState expected) =>
        Assert.Equal(expected, LossRun.Of(LossCase.All[0], 1, protocol).State);

    [Fact]
    public void One_report_withdraws_what_is_still_needed_and_nothing_else()
    {
        Produce(0, 4, ("p", []), ("q", ["p"]), ("other", []), ("unread", []), ("r", ["q"]), ("later", ["other", "r"]));
        LoseHolder();

        Report(4, _stayers[1], isDenied: false, 0, 1, 2, 3);

        Assert.Equal([Queued, Created, Queued, Completed, Created, Created], States);
        Assert.Equal(0, _campaign.Activities[4].Releases);
        Assert.False(_campaign.HasFailedAt(4, _stayers[1].Agent));
    }

    [Fact]
    public void The_result_of_a_member_needs_f_plus_one_witnesses_and_only_a_repeated_report_counts()
    {
        Produce(Hour, 1, ("p", []), ("q", ["p"]));

        Report(1, _stayers[1], isDenied: true, 0);
        Assert.Equal((Completed, 0), (States[0], _campaign.Activities[1].Releases));
        _log.Wait(10_000_000);
        Report(1, _stayers[1], isDenied: true, 0);
        Assert.Equal((Completed, 1), (States[0], _campaign.Activities[1].Releases));
        Report(1, _stayers[2], isDenied: true, 0);

        Assert.Equal([Queued, Created], States);
        Assert.DoesNotContain(_stayers, member => _campaign.HasFailedAt(1, member.Agent));
    }

    [Fact]
    public void A_late_report_does_not_withdraw_the_new_result()
    {
        Produce(0, 1, ("p", []), ("q", ["p"]), ("slow", ["p"]));
        (ActivityId, Attempt) slow = _log.Assign(_campaign.Graph, 2, _stayers[2]);
        LoseHolder();
        Report(1, _stayers[1], isDenied: false, 0);
        _log.Run(_campaign.Graph, 0, Success(0));

        End(slow, _stayers[2], [new LostOutput(0, Attempt.First, true)]);

        Assert.Equal([Completed, Queued, Queued], States);
        Assert.Equal(0, _campaign.Activities[2].Releases);
    }

    [Theory]
    [InlineData(1000, 100)]
    [InlineData(10 * Hour, 900)]
    public void All_readers_wait_a_tenth_of_the_cost_and_at_most_15_minutes(long seconds, long waited)
    {
        Produce(seconds, 1, ("p", []), ("q", ["p"]), ("r", ["p"]));
        LoseHolder();

        Report(1, _stayers[1], isDenied: false, 0);
        Assert.Equal([waited, waited], new[] { RestOf(1), RestOf(2) });
        _log.Wait(waited * 1_000_000);
        Report(2, _stayers[2], isDenied: false, 0);
        _log.Run(_campaign.Graph, 0, Success(seconds));

        Assert.Equal([Completed, Queued, Queued], States);
        Assert.Equal((2, 0, 0), (_campaign.Activities[0].Attempt.Number, RestOf(1), RestOf(2)));
    }

    [Fact]
    public void The_wait_survives_a_snapshot_and_ends_when_the_holder_is_back()
    {
        Produce(Hour, 1, ("p", []), ("q", ["p"]));
        LoseHolder();
        Report(1, _stayers[1], isDenied: false, 0);
        ReplicatedState loaded = new LogBuilder().State;

        loaded.Load(_log.State.Save());
        Assert.Equal(_holder.Agent, loaded.Ledger.WaitOf(_campaign, 1)?.Holder);
        Assert.Equal(_log.State.Ledger.WaitOf(_campaign, 1), loaded.Ledger.WaitOf(_campaign, 1));
        _log.Install(_stayers, [.. _stayers, _log.Join("holder")]);

        Assert.Equal([Completed, Queued], States);
        Assert.Equal(0, RestOf(1));
    }

    [Fact]
    public void A_result_that_only_its_holder_could_make_again_is_awaited_until_another_agent_could()
    {
        ActivitySpec measure = new()
        {
            Name = "p",
            Plugin = "noop",
            Placement = Placement.Parse("holder"),
            Outputs = [new DataRef.Relative("x")],
        };
        ActivitySpec read = new() { Name = "q", Plugin = "noop", Inputs = [new(new DataRef.Output("p", "x"), "x")] };
        _campaign = _log.Submit(CampaignOwner.Anonymous, null, [measure, read]);
        _log.Run(_campaign.Graph, 0, _holder, Success(1));
        LoseHolder();

        Report(1, _stayers[1], isDenied: false, 0);
        Assert.Equal((Completed, 72 * Hour), (States[0], RestOf(1)));

        MemberKey twin = _log.Join("twin", _log.Settings.Capabilities with { Aliases = ["holder"] });
        _log.Install(_stayers, [.. _stayers, twin]);
        Assert.Equal(0, RestOf(1));
        Report(1, _stayers[1], isDenied: false, 0);
        Assert.Equal([Queued, Created], States);
    }

    [Fact]
    public void An_eviction_ends_the_wait()
    {
        Produce(Hour, 1, ("p", []), ("q", ["p"]));
        LoseHolder();
        Report(1, _stayers[1], isDenied: false, 0);

        _log.Read("a", new LogEntry.MemberEvicted(_holder.Agent, "its disk is broken") { Requester = Requester.Local });
        Assert.Equal(0, RestOf(1));
        Report(1, _stayers[1], isDenied: false, 0);

        Assert.Equal([Queued, Created], States);
    }

    [Fact]
    public void A_member_that_does_not_answer_is_tried_again_until_the_wait_is_over()
    {
        Produce(Hour, 1, ("p", []), ("q", ["p"]));
        Report(1, _stayers[1], isDenied: false, 0);

        Report(1, _stayers[2], isDenied: false, 0);
        Assert.Equal((Completed, 5), (States[0], RestOf(1)));
        _log.Wait(Hour * 100_000);
        Report(1, _stayers[2], isDenied: false, 0);

        Assert.Equal([Queued, Created], States);
    }

    [Fact]
    public void A_holder_that_keeps_crashing_is_not_awaited_for_ever()
    {
        Produce(Hour, 1, ("p", []), ("q", ["p"]));
        for (int i = 0; i < _log.State.Limits.MaxReleases; i++)
        {
            LoseHolder();
            Report(1, _stayers[1], isDenied: false, 0);
            Assert.Equal(Completed, States[0]);
            _log.Install(_stayers, [.. _stayers, _log.Join("holder")]);
        }

        LoseHolder();
        Report(1, _stayers[1], isDenied: false, 0);

        Assert.Equal([Queued, Created], States);
    }

    private static ActivityOutcome.Succeeded Success(long seconds) =>
        new(OutputManifest.Empty, new RunFigures(RunMicros: seconds * 1_000_000));

    private void Produce(long seconds, int count, params (string Name, string[] Reads)[] activities)
    {
        _campaign = _log.State.Ledger.Find(_log.Submit(activities).Id)!;
        for (int i = 0; i < count; i++)
        {
            _log.Run(_campaign.Graph, i, _holder, Success(seconds));
        }
    }

    private void LoseHolder() => _log.Install(_stayers, _stayers);

    private long RestOf(int index) =>
        _campaign.Activities[index].RemainingBackoffMicros(_log.State.BrokerMicros) / 1_000_000;

    private void Report(int reader, MemberKey witness, bool isDenied, params int[] producers) => End(
        _log.Assign(_campaign.Graph, reader, witness),
        witness,
        [.. producers.Select(index => new LostOutput(index, _campaign.Activities[index].Attempt, isDenied))]);

    private void End((ActivityId Activity, Attempt Attempt) run, MemberKey witness, LostOutput[] lost)
    {
        int input = _campaign.Graph.Parents(run.Activity.Index)[0];
        ActivityOutcome missing = new ActivityOutcome.Released(ErrorCode.InputMissing, "", input);
        RunResult result = new(run.Activity, run.Attempt, missing) { Lost = lost };
        _log.Read(witness.Agent.Text, new LogEntry.Finished(witness, [result]));
        Assert.Empty(_log.LastResult.Refused);
    }
}
