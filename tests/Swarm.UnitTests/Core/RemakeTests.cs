using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>Two replicated rules: a retry remakes lost results, and an operator sets the count of copies.</summary>
public sealed class RemakeTests
{
    private static readonly ActivityOutcome s_done =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);

    private readonly LogBuilder _log = new();

    [Fact]
    public void A_retry_reopens_the_lost_results_in_their_order_and_only_once()
    {
        CampaignRecord campaign = RunChain(ProtocolVersion.Latest);
        LogEntry.CampaignRetried retry = RetryOf(campaign, 2, 1, 99);

        _log.Read("a", retry);

        Assert.Equal([Completed, Queued, Created], campaign.Activities.Select(one => one.State));
        _log.Run(campaign.Graph, 1, s_done);
        _log.Run(campaign.Graph, 2, s_done);
        Assert.Equal(Completed, campaign.State);

        _log.Read("a", retry);
        Assert.Equal("there is nothing to retry", _log.LastResult.IgnoreReason);
    }

    [Fact]
    public void An_older_protocol_has_neither_rule()
    {
        CampaignRecord campaign = RunChain(ProtocolVersion.RetryOfLosses - 1);

        _log.Read("a", RetryOf(campaign, 2));
        _log.Read("a", new LogEntry.CopiesChanged(2) { Requester = new Requester(CampaignOwner.Local, 1) });

        Assert.Equal((Completed, 1), (campaign.State, _log.State.Copies.Count));
    }

    [Fact]
    public void Both_rules_hold_under_faults_with_snapshots_and_across_an_upgrade()
    {
        (int remade, int changes) = (0, 0);
        for (ulong seed = 1; seed <= 4; seed++)
        {
            Simulator simulator = new(seed, new SimOptions
            {
                Scale = SimScale.Small,
                IsRemaking = true,
                HasSnapshots = seed <= 2,
                IsDynamic = seed == 2,
                IsResuming = seed == 3,
                IsUpgrading = seed == 4,
                Protocol = seed == 4 ? ProtocolVersion.Copies - 1 : ProtocolVersion.Latest,
            });
            simulator.Run();
            (remade, changes) = (remade + simulator.Remakes.Remade, changes + simulator.Remakes.Changes);
        }

        Assert.True(remade > 0 && changes > 0, $"{remade} results were remade and {changes} changes applied");
    }

    private static LogEntry.CampaignRetried RetryOf(CampaignRecord campaign, params int[] lost) =>
        new(campaign.Graph.Id, []) { Lost = [.. lost.Select(one => new LostOutput(one, Attempt.First, false))] };

    private CampaignRecord RunChain(int protocol)
    {
        _log.Found("a", protocol);
        CampaignGraph graph = _log.Submit(("one", []), ("two", ["one"]), ("three", ["two"]));
        Array.ForEach([0, 1, 2], index => _log.Run(graph, index, s_done));
        return _log.State.Ledger.Find(graph.Id)!;
    }
}
