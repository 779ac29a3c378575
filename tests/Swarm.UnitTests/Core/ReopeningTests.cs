using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A completed activity reruns when its outputs are lost, and the campaign still terminates.</summary>
public sealed class ReopeningTests
{
    private static readonly ActivityOutcome s_done =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);

    private static readonly ActivityOutcome s_failed =
        new ActivityOutcome.Failed(ErrorCode.ExitCode, "exit code 1", RunFigures.None);

    private readonly LogBuilder _log = new();

    public ReopeningTests() => _log.Found("a");

    [Fact]
    public void A_lost_output_is_recomputed_before_its_consumer_runs()
    {
        CampaignGraph graph = _log.Submit(("p", []), ("q", ["p"]));
        _log.Run(graph, 0, s_done);
        _log.Run(graph, 1, Missing(0));
        Assert.Equal([ActivityState.Queued, ActivityState.Created], States(graph));

        _log.Run(graph, 0, s_done);
        _log.Run(graph, 1, s_done);

        Assert.Equal(ActivityState.Completed, _log.State.Ledger.Find(graph.Id)!.State);
    }

    // Regression from the simulator: the activity waited indefinitely for a failed parent.
    [Fact]
    public void A_rerun_whose_parent_has_since_failed_is_skipped()
    {
        CampaignGraph graph = _log.Submit(("p", []), ("q", ["p"]), ("r", ["q"]), ("s", ["p"]));
        _log.Run(graph, 0, s_done);
        _log.Run(graph, 1, s_done);
        _log.Run(graph, 3, Missing(0));
        _log.Run(graph, 0, s_failed);

        _log.Run(graph, 2, Missing(1));

        Assert.Equal(
            [ActivityState.Failed, ActivityState.Skipped, ActivityState.Skipped, ActivityState.Skipped], States(graph));
        Assert.Equal(ActivityState.Failed, _log.State.Ledger.Find(graph.Id)!.State);
    }

    [Fact]
    public void A_producer_out_of_attempts_fails_and_its_consumer_is_skipped_once()
    {
        CampaignGraph graph = _log.Submit(("p", []), ("q", ["p"]));
        for (int i = 0; i < _log.State.Limits.MaxReleases; i++)
        {
            _log.Run(graph, 0, new ActivityOutcome.Released(ErrorCode.Draining, "the agent is stopping"));
        }

        _log.Run(graph, 0, s_done);
        _log.Run(graph, 1, Missing(0));

        Assert.Equal([ActivityState.Failed, ActivityState.Skipped], States(graph));
        Assert.Single(_log.LastResult.Closed);
        Assert.Equal(0, _log.State.Ledger.Ready.Count);
    }

    // Regression from a power cut: one agent got all nine attempts, so no other could confirm the loss.
    [Fact]
    public void An_agent_that_reports_a_missing_output_is_retried_only_after_the_others()
    {
        MemberKey[] members = GrowToFour();
        CampaignGraph graph = _log.Submit(("p", []), ("q", ["p"]));
        _log.Run(graph, 0, s_done);

        _log.Run(graph, 1, members[1], Missing(0));

        CampaignRecord record = _log.State.Ledger.Find(graph.Id)!;
        Assert.Equal([false, true, false, false], members.Select(member => record.HasFailedAt(1, member.Agent)));
        Assert.Equal([ActivityState.Completed, ActivityState.Queued], States(graph));

        _log.Run(graph, 1, members[2], Missing(0));
        Assert.Equal([ActivityState.Queued, ActivityState.Created], States(graph));
    }

    [Fact]
    public void A_report_from_the_only_eligible_consumer_triggers_the_rerun()
    {
        MemberKey[] members = GrowToFour();
        CampaignGraph graph = _log.Submit(Placement.Parse("b"), ("p", []), ("q", ["p"]));
        _log.Run(graph, 0, members[1], s_done);

        _log.Run(graph, 1, members[1], Missing(0));

        Assert.Equal([ActivityState.Queued, ActivityState.Created], States(graph));
    }

    private MemberKey[] GrowToFour()
    {
        MemberKey founder = _log.State.View.Members[0].Key;
        MemberKey[] all = [founder, .. "bcd".Select(name => _log.Join($"{name}"))];
        _log.Install([founder], all);
        return all;
    }

    private static ActivityOutcome.Released Missing(int producer) =>
        new ActivityOutcome.Released(ErrorCode.InputMissing, "nobody holds it", producer);

    private ActivityState[] States(CampaignGraph graph) =>
        [.. _log.State.Ledger.Find(graph.Id)!.Activities.ToArray().Select(activity => activity.State)];
}
