using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>No-op entries are appended only when a deadline depends on log time.</summary>
public sealed class NoOpEntryWriterTests
{
    private const long MinuteMicros = 60_000_000;

    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void A_healthy_run_causes_only_its_periodic_reports()
    {
        _swarm.Submit(Activity("a"));
        _swarm.Advance(Assert.Single(_swarm.Runs), ActivityState.Running);
        int before = _swarm.Log.Count;

        _swarm.Pass(60 * MinuteMicros);

        Assert.InRange(_swarm.Log.Count - before, 230, 245);
        Assert.Equal(0, _swarm.EmptyReports);
        Assert.Single(_swarm.Runs);
    }

    [Fact]
    public void A_run_waiting_for_resources_is_reported_and_not_revoked()
    {
        CampaignGraph graph = _swarm.Submit([.. Enumerable.Range(0, 3).Select(i => Activity($"a{i}") with
        {
            ExpectedTime = TimeSpan.FromMilliseconds(1),
        })]);
        Assert.Single(_swarm.Runs);

        _swarm.Pass(10 * MinuteMicros);

        Assert.All(
            Enumerable.Range(0, 3),
            index => Assert.Equal(Attempt.First, _swarm.Core.Queries.Find(graph.Id)!.Activity(index).Attempt));
        Assert.Equal(0, _swarm.EmptyReports);
    }

    [Fact]
    public void A_run_past_its_limit_is_revoked_and_a_no_op_entry_restores_assignments()
    {
        CampaignGraph graph = _swarm.Submit(Activity("a") with { TimeLimit = TimeSpan.FromSeconds(10) });
        _swarm.Advance(_swarm.Runs[0], ActivityState.Running);

        _swarm.Pass(12 * MinuteMicros);

        Assert.Equal(new Attempt(2), _swarm.Core.Queries.Find(graph.Id)!.Activity(0).Attempt);
        Assert.Equal(2, _swarm.Runs.Count);

        // One advances log time past the limit, and one shows that the agent can append.
        Assert.Equal(2, _swarm.EmptyReports);
    }

    [Fact]
    public void An_agent_keeps_its_run_after_it_could_not_append()
    {
        CampaignGraph graph = _swarm.Submit(Activity("a"));
        _swarm.IsMute = true;
        _swarm.Pass(10 * MinuteMicros);
        Assert.Equal(Attempt.First, _swarm.Core.Queries.Find(graph.Id)!.Activity(0).Attempt);

        _swarm.IsMute = false;
        _swarm.Pass(MinuteMicros);

        Assert.InRange(_swarm.Log.Count, 1, 20);
        Assert.Equal(ActivityState.StagingIn, _swarm.Core.Queries.Find(graph.Id)!.Activity(0).State);
    }

    [Fact]
    public void A_stopped_broker_clock_causes_at_most_one_append_a_second()
    {
        SoloSwarm swarm = new() { IsClockStopped = true };
        swarm.Submit(Activity("a") with { TimeLimit = TimeSpan.FromSeconds(1) });
        swarm.Advance(swarm.Runs[0], ActivityState.Running);
        int before = swarm.Log.Count;

        swarm.Pass(60 * MinuteMicros);

        Assert.InRange(swarm.Log.Count - before, 200, 300);
    }

    private static ActivitySpec Activity(string name) => new() { Name = name, Plugin = "noop" };
}
