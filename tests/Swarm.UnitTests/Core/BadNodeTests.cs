using Swarm.Core.Authorisation;
using Swarm.Core.Local.Runs;
using Swarm.Core.Local.Workers;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation.Losses;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Neither a broken node nor an allocation that is too short is used again and again.</summary>
public sealed class BadNodeTests
{
    private const long Minute = 60_000_000;

    private static readonly WorkerShape s_shape = new("g", Resources.OneCore) { LifetimeMicros = 57 * Minute };
    private static readonly ActivityOutcome s_done = new ActivityOutcome.Succeeded(OutputManifest.Empty, new());
    private static readonly ActivityOutcome s_cut =
        new ActivityOutcome.Released(ErrorCode.JobLost, "worker bad-1: its wall time has ended")
        {
            Facts = new() { Worker = "bad-1", Cause = StatusCause.WallTimeEnded },
        };

    private readonly LogBuilder _log = new(memoryBytes: 1000);
    private readonly WorkerTable _workers;
    private readonly CampaignRecord _campaign;

    public BadNodeTests()
    {
        _log.Found("a");
        _campaign = Submit();
        _workers = new(_log.Settings, _log.State, null!, (_, spec) => spec);
        _workers.OnConfigured(new([s_shape], new Resources(0), IsExclusive: true));
        Join("bad-1");
        Join("good-1");
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void A_step_avoids_a_broken_agent_but_not_the_last() => Assert.Null(BadNodeCommand.FindProblem());

    [Fact]
    public void Three_failures_keep_one_step_of_one_campaign_from_a_host_that_is_not_the_last()
    {
        Array.ForEach([0, 0, 0, 1], index => Run(index, Exit(1)));
        Assert.Equal("bad", Place(2)!.Host);

        Assert.Contains("avoids node bad", Assert.IsType<ActivityOutcome.Failed>(Run(2, Exit(1))).Message);

        Assert.Equal(("good", "bad", "bad"), (Place(3)!.Host, Place(9)!.Host, Place(3, Submit())!.Host));
        _workers.OnLeft("good-1");
        Assert.Equal("bad", Place(3)!.Host);
    }

    [Fact]
    public void A_missing_program_moves_an_activity_until_no_node_is_left()
    {
        Assert.IsType<ActivityOutcome.Released>(Run(0, Exit(127)));
        Assert.IsType<ActivityOutcome.Failed>(Run(0, Exit(127)));
        Assert.NotNull(Place(1));
    }

    [Fact]
    public void A_step_waits_briefly_for_an_allocation_that_is_queued()
    {
        WorkerOffer offer = new([s_shape], new Resources(0), IsExclusive: true) { Pending = ["g"] };
        WorkerNode node = Place(0)!;
        BadHosts bad = new(_log.State.Ledger, [node]);
        bad.Add(node, _campaign, 0, Exit(127));
        WorkerDemand demand = _workers.DemandOf(_campaign, 1);

        Assert.Equal(["bad"], bad.Restrict(demand, _campaign, 1, offer).Avoided!);
        Assert.Null(bad.Restrict(demand, _campaign, 1, offer with { Pending = [] }).Avoided);
        bad.Now = new Instant(3 * Minute);
        Assert.Null(bad.Restrict(demand, _campaign, 1, offer).Avoided);
    }

    [Fact]
    public void A_misspelled_command_does_not_repeat_a_long_run() =>
        Assert.IsType<ActivityOutcome.Failed>(Run(0, Exit(127) with { Figures = new(RunMicros: 10 * Minute) }));

    [Fact]
    public void A_node_that_has_recovered_is_given_more_failures()
    {
        Run(0, Exit(1));
        Run(1, s_done);
        Array.ForEach([2, 3, 4], index => Run(index, Exit(1)));

        Assert.Equal("bad", Place(5)!.Host);
    }

    [Fact]
    public void A_step_waits_for_a_new_allocation_until_only_the_bad_node_comes()
    {
        Run(0, Exit(127));
        Run(0, s_done);
        _workers.OnLeft("good-1");
        Assert.Null(Place(1));

        Array.ForEach(["bad-2", "bad-3", "bad-4"], Join);

        Assert.Equal("bad", Place(1)!.Host);
    }

    [Fact]
    public void A_bad_node_stays_avoided_when_more_wall_time_retires_the_node_that_runs_the_step()
    {
        Run(0, Exit(127));
        Assert.True(Starts(0));
        Run(0, s_cut, 40 * Minute);

        _workers.OnLeft("good-1");
        _workers.OnConfigured(new([s_shape with { LifetimeMicros = 600 * Minute }], new Resources(0), true));

        Assert.All([0, 1], index => Assert.Equal(["bad"], _workers.DemandOf(_campaign, index).Avoided!));
    }

    [Fact]
    public void A_run_that_an_allocation_has_cut_short_gets_more_time_or_fails()
    {
        Assert.Equal(s_cut, Run(0, s_cut, 20 * Minute));
        Assert.Null(_workers.TryTake(_workers.DemandOf(_campaign, 0), new Instant(30 * Minute)));

        ActivityOutcome.Failed failed = Assert.IsType<ActivityOutcome.Failed>(Run(0, s_cut, 58 * Minute));

        Assert.False(failed.Code.IsRetryable());
        Assert.StartsWith("it outlasted a whole allocation after 58 min", failed.Message);
    }

    [Fact]
    public void The_time_of_a_suspension_is_no_work()
    {
        Assert.Same(s_cut, Run(0, s_cut, 600 * Minute, began: 40 * Minute));
        Assert.Contains("after 59 min", Assert.IsType<ActivityOutcome.Failed>(Run(0, s_cut, 600 * Minute)).Message);
    }

    [Fact]
    public void A_run_that_began_late_in_a_short_allocation_gets_one_more()
    {
        _workers.OnConfigured(new([s_shape with { LifetimeMicros = 2 * Minute }], new Resources(0), true));
        Array.ForEach(["bad-1", "good-1"], name => _workers.OnJoined(new(name, s_shape, 4 * Minute), default));

        Assert.Same(s_cut, Run(0, s_cut, 3 * Minute, began: Minute));
        Assert.IsType<ActivityOutcome.Failed>(Run(0, s_cut, 3 * Minute, began: Minute));
    }

    [Theory]
    [InlineData(0, 1, 2, 3)]
    [InlineData(0, 0, 1, 2)]
    public void After_a_second_allocation_was_outlasted_the_rest_of_the_step_starts_only_in_a_retry(params int[] first)
    {
        Array.ForEach(first, index => Run(index, s_cut, 58 * Minute));
        Assert.True(Starts(4));

        OutlastNextAllocation(4);

        Assert.Equal([false, false, true, true, true], new[] { 5, 6, 9, 5, 0 }.Select(Starts).ToArray());
    }

    [Theory]
    [InlineData(9, 57, false)]
    [InlineData(8, 57, true)]
    [InlineData(9, 120, true)]
    public void A_step_that_has_outlasted_allocations_goes_on_after_a_success_or_with_more_time(
        int succeeded, int minutes, bool starts)
    {
        Array.ForEach([0, 1, 2], index => Run(index, s_cut, 58 * Minute));
        OutlastNextAllocation(4);

        _log.Run(_campaign.Graph, succeeded, s_done);
        _workers.OnConfigured(new([s_shape with { LifetimeMicros = minutes * Minute }], new Resources(0), true));

        Assert.Equal(starts, Starts(3));
    }

    [Fact]
    public void A_retry_asks_for_no_more_than_a_worker_has()
    {
        MemberKey login = _log.Join("b", new Capabilities(["python"], [], [], new Resources(1000, 1000), 1000));
        _log.Install([_log.State.View.Members[0].Key], _log.State.View.Members[0].Key, login);
        _log.Read("b", new LogEntry.WorkersOffered(
            login.Incarnation, new([s_shape with { Resources = new(1000, 150) }], new Resources(0), true)));
        ActivitySpec spec = _campaign.Spec(0) with { Plugin = "python", Retries = 1, Resources = new(1000, 100) };
        CampaignRecord campaign =
            _log.Submit(CampaignOwner.Local, null, [spec with { RetryPolicy = new() { MemoryPercent = 200 } }]);

        _log.Run(campaign.Graph, 0, login, Exit(1) with { Code = ErrorCode.OutOfMemory });

        Assert.Equal(150, campaign.Spec(0).Resources.MemoryBytes);
    }

    private static ActivityOutcome.Failed Exit(int code) =>
        new(ErrorCode.ExitCode, $"exit code {code}", new()) { Facts = StatusFacts.OfExit(code) };

    private CampaignRecord Submit() => _log.Submit(CampaignOwner.Local, null, [
        .. Enumerable.Range(0, 10).Select(
            i => new ActivitySpec { Name = i < 9 ? $"work-{i}" : "other", Plugin = "shell", Arguments = ["true"] }),
    ]);

    private void Join(string name) => _workers.OnJoined(new(name, s_shape, 59 * Minute), default);

    private WorkerNode? Place(int index, CampaignRecord? campaign = null)
    {
        WorkerNode? node = _workers.TryTake(_workers.DemandOf(campaign ?? _campaign, index), default);
        if (node is not null)
        {
            _workers.Release(node, Resources.OneCore);
        }

        return node;
    }

    private bool Starts(int index)
    {
        WorkAuthorizer authorizer =
            new(_log.Settings with { Capabilities = new(["shell"], [], [], Resources.OneCore, 1000) }, _log.State);
        LocalRunQueue queue = new(_log.Settings, _log.State, null!, authorizer, _workers);
        (ActivityId activity, Outbox outbox) = (new(_campaign.Graph.Id, index), new());
        queue.Add(activity, Attempt.First, default, outbox);
        queue.StartWhatFits(_log.State.View.Members[0].Key, default, outbox);
        Assert.Equal(queue.Running == 0, queue.HasResults);
        queue.OnClosed(activity, Attempt.First, accepted: false, outbox);
        return outbox.Effects[0] is Effect.Run;
    }

    private void OutlastNextAllocation(int index)
    {
        Array.ForEach(
            ["bad-1", "good-1"], name => _workers.OnJoined(new(name, s_shape, 59 * Minute), new(60 * Minute)));
        Run(index, s_cut, 58 * Minute, began: 60 * Minute);
    }

    private ActivityOutcome Run(int index, ActivityOutcome outcome, long micros = 0, long began = 0) => _workers.Review(
        Place(index), new(new(_campaign.Graph.Id, index), Attempt.First, outcome), new(began), new(began + micros))
        .Outcome;
}
