using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation.Membership;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>A joiner replaces the members of a swarm only if none of them answers in the log.</summary>
public sealed class TakeoverTests
{
    private readonly LogBuilder _log = new();

    [Theory]
    [InlineData(1, 0)]
    [InlineData(3, 2)]
    [InlineData(18, 1)]
    public void Joiners_continue_a_swarm_whose_members_all_died(int dead, int newcomers) =>
        Assert.InRange(TakeoverCommand.ContinueAbandoned(1, dead, newcomers), 15_000_000, 18_000_000);

    // After 5, 15, 35 and 75 s.
    [Fact]
    public void A_joiner_behind_a_firewall_removes_no_member_and_backs_off() =>
        Assert.Equal((0, 4), TakeoverCommand.JoinBehindFirewall(1));

    [Fact]
    public void An_unanswered_claim_lets_a_joiner_install_a_view_of_itself_after_the_wait()
    {
        CreateSwarm();
        ulong claim = Claim("c", "a", "b");
        Assert.False(Install("c", claim, "c"));

        _log.Wait(_log.State.Limits.LossWaitMicros);

        Assert.False(Install("c", 0, "c"));
        Assert.False(Install("c", claim, "d"));
        Assert.False(Install("c", claim, "c", "d"));
        Assert.False(Install("a", claim, "c"));
        Assert.True(Install("d", claim, "d"));
        Assert.Equal("d", Assert.Single(_log.State.View.Members).Agent.Text);
    }

    [Fact]
    public void One_answer_prevents_it()
    {
        CreateSwarm();
        ulong claim = Claim("c", "a", "b");
        _log.Read("b", new LogEntry.LossRefuted(claim));
        _log.Wait(_log.State.Limits.LossWaitMicros);

        Assert.False(Install("c", claim, "c"));
        Assert.False(Install("c", claim, "b", "c"));
    }

    [Fact]
    public void A_claim_needs_a_current_joiner_and_all_members()
    {
        CreateSwarm();
        _log.Read("d", new LogEntry.Leaving(Find("d").Key.Incarnation));
        _log.Join("e");
        _log.Read("a", new LogEntry.MemberEvicted(AgentId.Parse("e"), "retired"));
        Assert.Null(_log.LastResult.IgnoreReason);

        Claim("c", "a");
        Claim("d", "a", "b");
        Claim("e", "a", "b");
        Claim("stranger", "a", "b");

        Assert.Empty(_log.State.Views.Claims);
    }

    [Fact]
    public void An_older_protocol_ignores_the_claim_of_a_joiner()
    {
        CreateSwarm(ProtocolVersion.Takeover - 1);

        Claim("c", "a", "b");

        Assert.Empty(_log.State.Views.Claims);
    }

    // The members are a and b, and the joiners c and d.
    private void CreateSwarm(int protocol = ProtocolVersion.Latest)
    {
        MemberKey founder = _log.Found("a", protocol);
        _log.Install([founder], founder, _log.Join("b"));
        _log.Join("c");
        _log.Join("d");
    }

    private ulong Claim(string author, params string[] absent)
    {
        _log.Read(author, new LogEntry.LossClaimed(_log.State.View.Epoch, [.. absent.Select(AgentId.Parse)]));
        return _log.State.AppliedSequence;
    }

    private bool Install(string author, ulong claim, params string[] members)
    {
        MemberView view = MemberView.Of(_log.State.View.Epoch + 1, members.Select(Find), []);
        _log.Read(author, new LogEntry.ViewInstalled(view, [], claim));
        return _log.LastResult.IsViewNew;
    }

    private Member Find(string agent) => _log.State.Views.Roster.Find(AgentId.Parse(agent))!;
}
