using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Which members may be assigned an activity after it failed on some.</summary>
public sealed class EligibleMembersTests
{
    private static readonly ActivityOutcome s_refused =
        new ActivityOutcome.Failed(ErrorCode.PluginRefused, "there is no partition 'gpu'", RunFigures.None);

    private static readonly ActivityOutcome s_released =
        new ActivityOutcome.Released(ErrorCode.AgentLost, "it went away");

    private readonly LogBuilder _log = new();

    [Fact]
    public void An_activity_refused_by_one_site_is_tried_on_two_others()
    {
        MemberKey[] members = CreateSwarm("abcde");
        CampaignGraph graph = _log.Submit(("p", []));

        _log.Run(graph, 0, members[0], s_refused);
        Assert.Equal(ActivityState.Queued, StateOf(graph));
        _log.Run(graph, 0, members[1], s_refused);
        Assert.Equal(ActivityState.Queued, StateOf(graph));
        _log.Run(graph, 0, members[2], s_refused);

        Assert.Equal(ActivityState.Failed, StateOf(graph));
        Assert.Contains(
            "partition 'gpu'", _log.State.Ledger.Find(graph.Id)!.RootCauseMessage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a", 1)]
    [InlineData("ab", 2)]
    public void An_activity_refused_by_all_members_fails_at_once(string names, int asked)
    {
        MemberKey[] members = CreateSwarm(names);
        CampaignGraph graph = _log.Submit(("p", []));

        for (int i = 0; i < asked; i++)
        {
            Assert.Equal(ActivityState.Queued, StateOf(graph));
            _log.Run(graph, 0, members[i], s_refused);
        }

        Assert.Equal(ActivityState.Failed, StateOf(graph));
    }

    [Fact]
    public void An_activity_is_not_reassigned_where_it_failed_while_others_could_run_it()
    {
        MemberKey[] members = CreateSwarm("abc");
        CampaignGraph graph = _log.Submit(("p", []));
        _log.Run(graph, 0, members[0], s_released);

        _log.Assign(graph, 0, members[0]);
        Assert.Equal(ActivityState.Queued, StateOf(graph));

        _log.Assign(graph, 0, members[1]);
        Assert.Equal(ActivityState.Assigned, StateOf(graph));
    }

    [Fact]
    public void The_wait_for_idle_members_is_bounded()
    {
        MemberKey[] members = CreateSwarm("abc");
        CampaignGraph graph = _log.Submit(("p", []));
        _log.Run(graph, 0, members[0], s_released);
        for (int second = 0; second < 5; second++)
        {
            _log.Read("b", new LogEntry.Running(members[1], []));
        }

        _log.Assign(graph, 0, members[0]);

        Assert.Equal(ActivityState.Assigned, StateOf(graph));
    }

    [Fact]
    public void A_busy_member_is_waited_for()
    {
        MemberKey[] members = CreateSwarm("ab");
        CampaignGraph graph = _log.Submit(("p", []), ("q", []));
        _log.Run(graph, 0, members[0], s_released);
        _log.Assign(graph, 1, members[1]);
        for (int second = 0; second < 60; second++)
        {
            _log.Read("b", new LogEntry.Running(members[1], []));
        }

        _log.Assign(graph, 0, members[0]);

        Assert.Equal(ActivityState.Queued, StateOf(graph));
    }

    [Fact]
    public void The_wait_for_a_busy_member_ends_after_fifteen_minutes()
    {
        MemberKey[] members = CreateSwarm("ab");
        CampaignGraph graph = _log.Submit(("p", []), ("q", []));
        _log.Run(graph, 0, members[0], s_released);
        _log.Assign(graph, 1, members[1]);
        for (int second = 0; second < 900; second++)
        {
            _log.Read("b", new LogEntry.Running(members[1], []));
        }

        _log.Assign(graph, 0, members[0]);

        Assert.Equal(ActivityState.Assigned, StateOf(graph));
    }

    [Theory]
    [InlineData(4, 2)]
    [InlineData(10, 4)]
    [InlineData(40, 8)]
    public void Required_witnesses_never_exceed_the_release_limit(int members, int witnesses)
    {
        MemberKey first = _log.Found("a");
        _log.Install([first], [first, .. Enumerable.Range(1, members - 1).Select(i => _log.Join($"x{i}"))]);
        CampaignGraph graph = _log.Submit(("p", []));

        Assert.Equal(
            witnesses,
            EligibleMembers.RequiredWitnesses(
                _log.State.Ledger.Find(graph.Id)!, 0, _log.State.View, _log.State.Limits.MaxReleases));
    }

    private ActivityState StateOf(CampaignGraph graph) => _log.State.Ledger.Find(graph.Id)!.Activities[0].State;

    private MemberKey[] CreateSwarm(string names)
    {
        MemberKey[] members = [_log.Found(names[..1]), .. names[1..].Select(name => _log.Join($"{name}"))];
        if (members.Length > 1)
        {
            _log.Install([members[0]], members);
        }

        return members;
    }
}
