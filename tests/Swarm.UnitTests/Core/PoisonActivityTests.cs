using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A poison activity fails after it has killed three agents, and no other activity fails with it.</summary>
public sealed class PoisonActivityTests
{
    // A generous bound: one seed in a thousand took more than 400 steps.
    private const int Steps = 4_000;
    private const int Others = 12;

    private static readonly ActivityOutcome s_done =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);

    private readonly LogBuilder _log = new();
    private MemberKey[] _members = [];

    [Fact]
    public void An_activity_lost_with_three_agents_fails_and_names_them()
    {
        CreateSwarm("abcdef");
        CampaignGraph graph = _log.Submit(("p", []), ("q", ["p"]));
        Lose("b", graph, 0);
        Lose("c", graph, 0);
        Assert.Equal(ActivityState.Queued, StateOf(graph, 0));

        Lose("d", graph, 0);

        Assert.Equal([ActivityState.Failed, ActivityState.Skipped], [StateOf(graph, 0), StateOf(graph, 1)]);
        CampaignChange change = _log.LastResult.Changes.First(change => change.State == ActivityState.Failed);
        Assert.Equal(ErrorCode.Quarantined, change.Code);
        Assert.Contains("3 agents were lost while they held it: b, c, d", change.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_graceful_leave_is_not_a_loss()
    {
        CreateSwarm("abcdefg");
        CampaignGraph graph = _log.Submit(("p", []));
        foreach (char name in "bcde")
        {
            _log.Assign(graph, 0, Member($"{name}"));
            _log.Read($"{name}", new LogEntry.Leaving(Member($"{name}").Incarnation));
            RemoveMember($"{name}");
        }

        Assert.Equal(ActivityState.Queued, StateOf(graph, 0));
        Assert.Empty(_log.State.Ledger.LostWith(new ActivityId(graph.Id, 0)));
    }

    [Fact]
    public void An_eviction_is_not_a_loss()
    {
        CreateSwarm("abcdef");
        CampaignGraph graph = _log.Submit(("p", []));
        _log.Assign(graph, 0, Member("b"));
        _log.Read("a", new LogEntry.MemberEvicted(AgentId.Parse("b"), "it is old"));
        RemoveMember("b");

        Assert.Empty(_log.State.Ledger.LostWith(new ActivityId(graph.Id, 0)));
    }

    [Fact]
    public void Success_clears_the_loss_record()
    {
        CreateSwarm("abcdef");
        CampaignGraph graph = _log.Submit(("p", []));
        Lose("b", graph, 0);
        Lose("c", graph, 0);
        _log.Run(graph, 0, Member("d"), s_done);

        Assert.Empty(_log.State.Ledger.LostWith(new ActivityId(graph.Id, 0)));
    }

    [Fact]
    public void A_surviving_process_that_rejoins_clears_its_loss()
    {
        CreateSwarm("abcdef");
        CampaignGraph graph = _log.Submit(("p", []), ("q", []));
        MemberKey frozen = Member("b");
        Lose("b", graph, 0);
        Lose("c", graph, 0);
        Assert.Equal([1, 0], _log.State.Ledger.Ready.In(0).Select(ready => ready.Activity.Index));

        _log.Join("b", frozen.Incarnation);
        Assert.Equal([0, 1], _log.State.Ledger.Ready.In(0).Select(ready => ready.Activity.Index));
        Assert.Equal("c", Assert.Single(_log.State.Ledger.LostWith(new ActivityId(graph.Id, 0))).Text);

        Lose("d", graph, 0);
        Assert.Equal(ActivityState.Queued, StateOf(graph, 0));
        Lose("e", graph, 0);
        Assert.Equal(ActivityState.Failed, StateOf(graph, 0));
    }

    [Fact]
    public void A_retry_resets_the_loss_record()
    {
        CreateSwarm("abcdef");
        CampaignGraph graph = _log.Submit(("p", []));
        foreach (string name in (string[])["b", "c", "d"])
        {
            Lose(name, graph, 0);
        }

        _log.Read("a", new LogEntry.CampaignRetried(graph.Id, []));
        Lose("e", graph, 0);

        Assert.Equal(ActivityState.Queued, StateOf(graph, 0));
        Assert.Equal("e", Assert.Single(_log.State.Ledger.LostWith(new ActivityId(graph.Id, 0))).Text);
    }

    [Fact]
    public void An_agent_holds_one_suspect_at_a_time_and_the_last_agent_none()
    {
        CreateSwarm("abcd");
        CampaignGraph graph = _log.Submit(("p", []), ("q", []), ("r", []));
        foreach (string name in (string[])["b", "c"])
        {
            _log.Assign(graph, 0, Member(name));
            Lose(name, graph, 1);
        }

        Assert.Equal([2, 0, 1], _log.State.Ledger.Ready.In(0).Select(ready => ready.Activity.Index));
        _log.Assign(graph, 0, Member("d"));
        _log.Assign(graph, 1, Member("d"));
        _log.Assign(graph, 2, Member("d"));
        Assert.Equal(
            [ActivityState.Assigned, ActivityState.Queued, ActivityState.Assigned],
            [StateOf(graph, 0), StateOf(graph, 1), StateOf(graph, 2)]);
        Assert.NotNull(_log.State.Ledger.GetQuarantineReason(new ActivityId(graph.Id, 1), AgentId.Parse("d")));
        Assert.Null(_log.State.Ledger.GetQuarantineReason(new ActivityId(graph.Id, 1), AgentId.Parse("a")));

        _log.Read("d", new LogEntry.Leaving(Member("d").Incarnation));
        RemoveMember("d");
        Assert.Equal("a", Assert.Single(_log.State.View.Members).Agent.Text);
        _log.Assign(graph, 1, Member("a"));
        Assert.Equal(ActivityState.Queued, StateOf(graph, 1));
        _log.Assign(graph, 2, Member("a"));
        Assert.Equal(ActivityState.Assigned, StateOf(graph, 2));
    }

    // Holds for any colocated activities and any number of agent restarts.
    [Fact]
    public void A_poison_activity_fails_after_three_agents_and_no_other_activity_fails() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Gen.Choose(0, int.MaxValue).ToArbitrary(), RunScenario));

    private static void RunScenario(int seed)
    {
        PoisonActivityTests run = new();
        run.CreateSwarm("abcdef");
        CampaignGraph graph =
            run._log.Submit([.. Enumerable.Range(0, Others + 1).Select(i => ($"t{i}", Array.Empty<string>()))]);
        Rng rng = new((ulong)seed);
        SortedSet<string> killed = [];
        for (int i = 0; i < Steps && run.StateOf(graph, 0) != ActivityState.Failed; i++)
        {
            run.Step(graph, rng, killed);
        }

        Assert.Equal(ActivityState.Failed, run.StateOf(graph, 0));
        Assert.Equal(3, killed.Count);
        Assert.DoesNotContain(
            Enumerable.Range(1, Others), index => run.StateOf(graph, index) == ActivityState.Failed);
    }

    // Assigns a random activity to a member where it has not failed. At random, the holder of the poison activity
    // crashes and rejoins.
    private void Step(CampaignGraph graph, Rng rng, SortedSet<string> killed)
    {
        int index = (int)rng.Below(graph.Activities.Count);
        MemberKey member = _log.State.View.Members[(int)rng.Below(_log.State.View.Members.Count)].Key;
        if (StateOf(graph, index) == ActivityState.Queued
            && !_log.State.Ledger.Find(graph.Id)!.HasFailedAt(index, member.Agent))
        {
            _log.Assign(graph, index, member);
        }

        ActivityRecord poison = _log.State.Ledger.Find(graph.Id)!.Activities[0];
        if (poison.State.IsOpen() && rng.Below(8) == 0)
        {
            string name = poison.Holder.Agent.Text;
            killed.Add(name);
            RemoveMember(name);
            MemberKey back = _log.Join(name);
            Install([.. _log.State.View.Members.Select(one => one.Key), back]);
        }
    }

    private void CreateSwarm(string names)
    {
        MemberKey founder = _log.Found($"{names[0]}");
        _members = [founder, .. names[1..].Select(name => _log.Join($"{name}"))];
        _log.Install([founder], _members);
    }

    private void Lose(string name, CampaignGraph graph, int index)
    {
        _log.Assign(graph, index, Member(name));
        RemoveMember(name);
    }

    private void RemoveMember(string name) => Install(
        [.. _log.State.View.Members.Where(member => member.Agent.Text != name).Select(member => member.Key)]);

    // All members of the current view vote, because the remaining one of two is not a quorum.
    private void Install(MemberKey[] members)
    {
        long epoch = _log.State.View.Epoch;
        _log.Install([.. _log.State.View.Members.Select(member => member.Key)], members);
        Assert.Equal(epoch + 1, _log.State.View.Epoch);
    }

    private MemberKey Member(string name) => _log.State.View.Find(AgentId.Parse(name))!.Key;

    private ActivityState StateOf(CampaignGraph graph, int index) =>
        _log.State.Ledger.Find(graph.Id)!.Activities[index].State;
}
