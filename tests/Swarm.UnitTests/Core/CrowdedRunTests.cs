using Swarm.Core.Authorisation;
using Swarm.Core.Local.Runs;
using Swarm.Core.Local.Workers;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Activities that were lost together on a worker of two cores are tried apart.</summary>
public sealed class CrowdedRunTests
{
    private static readonly WorkerShape s_shape = new("g", new Resources(2000, 1000));
    private static readonly ActivityOutcome s_killed = new ActivityOutcome.Failed(ErrorCode.OutOfMemory, "", new());

    private readonly LogBuilder _log = new(memoryBytes: 1000);
    private readonly WorkerTable _workers;
    private readonly CampaignRecord _campaign;

    public CrowdedRunTests()
    {
        _log.Found("a");
        ActivitySpec spec = new() { Name = "hog", Plugin = "shell", Arguments = ["true"] };
        _campaign = _log.Submit(
            CampaignOwner.Local,
            null,
            [spec, spec with { Name = "calm" }, spec with { Name = "sized", Resources = new Resources(1000, 100) }]);
        _workers = new(_log.Settings, _log.State, null!, (_, same) => same);
        _workers.OnConfigured(new([s_shape], new Resources(0), IsExclusive: true));
        _workers.OnJoined(new("n-1", s_shape, 0), default);
    }

    [Theory]
    [InlineData(StatusCause.WorkerLost, 0, 2)]
    [InlineData(StatusCause.WorkerLost, 1, 1)]
    [InlineData(StatusCause.WorkerOutOfMemory, 0, 1)]
    [InlineData(StatusCause.WallTimeEnded, 1, 2)]
    public void A_second_loss_or_one_for_memory_separates_them(StatusCause cause, int requeues, int together)
    {
        _campaign.Activities[0].Releases = (ushort)requeues;

        Review(0, new ActivityOutcome.Released(ErrorCode.JobLost, "") { Facts = StatusFacts.Of(cause) }, beside: true);

        TrialPlacement trial = _workers.BeginTrial(new Resources(0), default);
        Assert.Equal(together, Enumerable.Range(0, 2).Count(i => trial.TryPlace(_workers.DemandOf(_campaign, i))));
        Assert.Equal(together, CountStarted());
        Assert.Equal(2000, _workers.FreeMilliCores);
    }

    [Fact]
    public void A_step_without_a_request_fails_for_memory_only_when_it_ran_alone()
    {
        Assert.IsType<ActivityOutcome.Released>(Review(0, s_killed, beside: true));
        Assert.Equal(1, CountStarted());

        ActivityOutcome alone = Review(0, s_killed, beside: false, began: 1);

        Assert.Contains("its worker ran out of memory", Assert.IsType<ActivityOutcome.Failed>(alone).Message);
    }

    [Fact]
    public void A_step_fails_if_its_job_is_killed_for_memory_while_it_runs_alone()
    {
        ActivityOutcome.Released lost =
            new(ErrorCode.JobLost, "") { Facts = StatusFacts.Of(StatusCause.WorkerOutOfMemory) };

        ActivityOutcome alone = Review(0, lost, beside: false, began: 1);

        Assert.Equal(ErrorCode.OutOfMemory, Assert.IsType<ActivityOutcome.Failed>(alone).Code);
    }

    [Fact]
    public void A_step_that_exceeds_its_own_request_fails_at_once() =>
        Assert.Same(s_killed, Review(2, s_killed, beside: true));

    private ActivityOutcome Review(int index, ActivityOutcome outcome, bool beside, long began = 0)
    {
        int[] running = beside ? [index, 1] : [index];
        WorkerDemand[] demands = [.. running.Select(i => _workers.DemandOf(_campaign, i))];
        WorkerNode[] nodes = [.. demands.Select(demand => _workers.TryTake(demand, new Instant(began))!)];
        Array.ForEach(demands, demand => _workers.Release(nodes[0], demand.NeedsOn(s_shape)));
        RunResult result = new(new(_campaign.Graph.Id, index), Attempt.First, outcome);
        return _workers.Review(nodes[0], result, new Instant(began), new Instant(began)).Outcome;
    }

    // Starts as many of the first two activities as fit, and ends them again.
    private int CountStarted()
    {
        WorkAuthorizer authorizer =
            new(_log.Settings with { Capabilities = new(["shell"], [], [], Resources.OneCore, 1000) }, _log.State);
        LocalRunQueue queue = new(_log.Settings, _log.State, null!, authorizer, _workers);
        ActivityId[] both = [new(_campaign.Graph.Id, 0), new(_campaign.Graph.Id, 1)];
        Outbox outbox = new();
        Array.ForEach(both, activity => queue.Add(activity, Attempt.First, default, outbox));
        queue.StartWhatFits(_log.State.View.Members[0].Key, default, outbox);
        int started = outbox.Effects.OfType<Effect.Run>().Count();
        Array.ForEach(both, activity => queue.OnClosed(activity, Attempt.First, accepted: false, outbox));
        return started;
    }
}
