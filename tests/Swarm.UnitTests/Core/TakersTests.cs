using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Which members may be assigned an activity after it failed on some.</summary>
public sealed class TakersTests
{
    private static readonly ActivityOutcome s_refused =
        new ActivityOutcome.Failed(ErrorCode.PluginRefused, "there is no partition 'gpu'", RunFigures.None);

    private static readonly ActivityOutcome s_handedBack =
        new ActivityOutcome.Released(ErrorCode.AgentLost, "it went away");

    private readonly FoldedLog _log = new();

    [Fact]
    public void What_a_site_refuses_two_others_are_asked_for()
    {
        MemberKey[] members = Become("abcde");
        CampaignGraph graph = _log.Submit(("p", []));

        _log.Run(graph, 0, members[0], s_refused);
        Assert.Equal(ActivityState.Queued, StateOf(graph));
        _log.Run(graph, 0, members[1], s_refused);
        Assert.Equal(ActivityState.Queued, StateOf(graph));
        _log.Run(graph, 0, members[2], s_refused);

        Assert.Equal(ActivityState.Failed, StateOf(graph));
        Assert.Contains("partition 'gpu'", _log.Fold.Ledger.Find(graph.Id)!.RootCauseMessage, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a", 1)]
    [InlineData("ab", 2)]
    public void What_all_refuse_fails_at_once(string names, int asked)
    {
        MemberKey[] members = Become(names);
        CampaignGraph graph = _log.Submit(("p", []));

        for (int i = 0; i < asked; i++)
        {
            Assert.Equal(ActivityState.Queued, StateOf(graph));
            _log.Run(graph, 0, members[i], s_refused);
        }

        Assert.Equal(ActivityState.Failed, StateOf(graph));
    }

    [Fact]
    public void Whoever_decides_it_nobody_is_given_again_what_went_wrong_there_while_another_could_run_it()
    {
        MemberKey[] members = Become("abc");
        CampaignGraph graph = _log.Submit(("p", []));
        _log.Run(graph, 0, members[0], s_handedBack);

        _log.Give(graph, 0, members[0]);
        Assert.Equal(ActivityState.Queued, StateOf(graph));

        _log.Give(graph, 0, members[1]);
        Assert.Equal(ActivityState.Assigned, StateOf(graph));
    }

    [Fact]
    public void Others_are_not_waited_for_for_ever()
    {
        MemberKey[] members = Become("abc");
        CampaignGraph graph = _log.Submit(("p", []));
        _log.Run(graph, 0, members[0], s_handedBack);
        for (int second = 0; second < 5; second++)
        {
            _log.Read("b", new LogEntry.Running(members[1], []));
        }

        _log.Give(graph, 0, members[0]);

        Assert.Equal(ActivityState.Assigned, StateOf(graph));
    }

    [Fact]
    public void Whoever_is_busy_is_waited_for()
    {
        MemberKey[] members = Become("ab");
        CampaignGraph graph = _log.Submit(("p", []), ("q", []));
        _log.Run(graph, 0, members[0], s_handedBack);
        _log.Give(graph, 1, members[1]);
        for (int second = 0; second < 60; second++)
        {
            _log.Read("b", new LogEntry.Running(members[1], []));
        }

        _log.Give(graph, 0, members[0]);

        Assert.Equal(ActivityState.Queued, StateOf(graph));
    }

    [Fact]
    public void Nobody_is_waited_for_for_longer_than_a_quarter_of_an_hour()
    {
        MemberKey[] members = Become("ab");
        CampaignGraph graph = _log.Submit(("p", []), ("q", []));
        _log.Run(graph, 0, members[0], s_handedBack);
        _log.Give(graph, 1, members[1]);
        for (int second = 0; second < 900; second++)
        {
            _log.Read("b", new LogEntry.Running(members[1], []));
        }

        _log.Give(graph, 0, members[0]);

        Assert.Equal(ActivityState.Assigned, StateOf(graph));
    }

    [Theory]
    [InlineData(4, 2)]
    [InlineData(10, 4)]
    [InlineData(40, 8)]
    public void What_an_activity_reads_is_made_again_before_it_fails(int members, int witnesses)
    {
        MemberKey first = _log.Found("a");
        _log.Install([first], [first, .. Enumerable.Range(1, members - 1).Select(i => _log.Join($"x{i}"))]);
        CampaignGraph graph = _log.Submit(("p", []));

        Assert.Equal(
            witnesses,
            EligibleMembers.RequiredWitnesses(
                _log.Fold.Ledger.Find(graph.Id)!, 0, _log.Fold.View, _log.Fold.Limits.MaxReleases));
    }

    private ActivityState StateOf(CampaignGraph graph) => _log.Fold.Ledger.Find(graph.Id)!.Activities[0].State;

    private MemberKey[] Become(string names)
    {
        MemberKey[] members = [_log.Found(names[..1]), .. names[1..].Select(name => _log.Join($"{name}"))];
        if (members.Length > 1)
        {
            _log.Install([members[0]], members);
        }

        return members;
    }
}
