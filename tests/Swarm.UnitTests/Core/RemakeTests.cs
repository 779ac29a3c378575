using System.Text;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.Losses;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core;

/// <summary>The rules for remaking lost results and their readers, and for the count of copies.</summary>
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

        Assert.Equal([Completed, Queued, Created], campaign.Activities.ToArray().Select(one => one.State));
        _log.Run(campaign.Graph, 1, s_done);
        _log.Run(campaign.Graph, 2, s_done);
        Assert.Equal(Completed, campaign.State);

        _log.Read("a", retry);
        Assert.Equal("there is nothing to retry", _log.LastResult.IgnoreReason);
    }

    [Theory]
    [InlineData("same", "Completed Completed Completed Completed")]
    [InlineData("other", "Completed Queued Completed Queued")]
    public void Readers_run_again_only_if_a_remade_result_differs(string content, string expected)
    {
        MemberKey agent = _log.Found("a");
        CampaignGraph graph = _log.Submit(("one", []), ("two", ["one"]), ("three", ["two"]), ("four", ["one"]));
        CampaignRecord campaign = _log.State.Ledger.Find(graph.Id)!;
        Array.ForEach([0, 1, 2], index => _log.Run(graph, index, Made(graph, index, "same")));
        (ActivityId, Attempt) running = _log.Assign(graph, 3, agent);

        _log.Read("a", RetryOf(campaign, 0));
        _log.Run(graph, 0, Made(graph, 0, content));
        if (content == "same")
        {
            _log.End(running, agent, s_done);
        }

        Assert.Equal(expected, string.Join(' ', campaign.Activities.ToArray().Select(one => one.State)));
        Assert.All(campaign.Activities.ToArray(), one => Assert.Equal((0, 0), (one.Tries, one.Releases)));
        if (content != "same")
        {
            _log.Run(graph, 1, Made(graph, 1, content));
            Assert.Equal(Queued, campaign.Activities[2].State);
            Assert.Equal("'two' was made again, and its outputs differ", campaign.RerunReason(2));
        }
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void An_approval_of_what_was_derived_from_a_changed_result_is_asked_for_again(bool isChanged, int asked) =>
        Assert.Equal(asked, ApprovalCommand.CountRequests(false, isChanged, ProtocolVersion.Latest, reviews: 2));

    [Fact]
    public void An_older_protocol_has_no_such_rules()
    {
        CampaignRecord campaign = RunChain(ProtocolVersion.RetryOfLosses - 1);

        _log.Read("a", RetryOf(campaign, 2));
        _log.Read("a", new LogEntry.CopiesChanged(2) { Requester = new Requester(CampaignOwner.Local, 1) });

        Assert.Equal((Completed, 1), (campaign.State, _log.State.Copies.Count));
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void The_rules_hold_under_faults_with_snapshots_and_across_an_upgrade()
    {
        (int remade, int changes, int reread) = (0, 0, 0);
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
            reread += simulator.Reread;
        }

        Assert.True(remade > 0 && changes > 0, $"{remade} results were remade and {changes} changes applied");
        Assert.NotEqual(0, reread);
    }

    private static ActivityOutcome.Succeeded Made(CampaignGraph graph, int index, string content) => new(
        OutputManifest.Of(
            [new OutputFile($"x{graph.Activities[index].Name}", 1, Digest.Of(Encoding.UTF8.GetBytes(content)), false)]),
        RunFigures.None);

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
