using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Validation of view changes and loss claims, and view digests.</summary>
public sealed class MembershipStateTests
{
    private readonly LogBuilder _log = new();

    [Theory]
    [InlineData(2, 2)]
    [InlineData(5, 4)]
    [InlineData(6, 4)]
    [InlineData(50, 34)]
    [InlineData(100, 67)]
    [InlineData(102, 68)]
    public void A_view_needs_a_quorum_of_the_previous_view(int members, int needed)
    {
        MemberKey[] keys = CreateSwarm(members);
        Assert.Equal(needed, new Quorum(members).Size);

        _log.Install([.. keys.Take(needed - 1), keys[0]], keys[..^1]);
        Assert.Contains($"{needed - 1} votes of {needed}", _log.LastResult.IgnoreReason, StringComparison.Ordinal);

        _log.Install(keys[..needed], keys[..^1]);
        Assert.Null(_log.LastResult.IgnoreReason);
        Assert.Equal(members - 1, _log.State.View.Members.Count);
    }

    [Fact]
    public void Votes_for_another_view_do_not_count()
    {
        MemberKey[] keys = CreateSwarm(6);
        MemberView wanted = Without(keys[5]);
        MemberView other = Without(keys[4]);
        ViewVote[] votes =
        [
            .. keys.Select((voter, i) => new ViewVote(
                wanted.Epoch, (i < 3 ? wanted : other).DigestIn(_log.State.Views.Swarm), voter, new byte[] { 1 })),
        ];

        _log.Read("a", new LogEntry.ViewInstalled(wanted, votes, 0));
        Assert.Contains("3 votes of 4", _log.LastResult.IgnoreReason, StringComparison.Ordinal);

        votes[3] = votes[3] with { View = votes[0].View };
        _log.Read("a", new LogEntry.ViewInstalled(wanted, votes, 0));
        Assert.Null(_log.LastResult.IgnoreReason);
    }

    [Fact]
    public void A_view_with_an_unknown_or_duplicate_member_is_ignored()
    {
        MemberKey[] keys = CreateSwarm(3);
        MemberKey unknown = new(AgentId.Parse("stranger"), new Incarnation(2));

        _log.Install(keys, [.. keys, unknown]);
        Assert.NotNull(_log.LastResult.IgnoreReason);

        _log.Install(keys, [.. keys, keys[1]]);
        Assert.NotNull(_log.LastResult.IgnoreReason);
        Assert.Equal(keys, _log.State.View.Members.Select(member => member.Key));
    }

    [Fact]
    public void One_refutation_answers_all_loss_claims_against_a_member()
    {
        AgentId[] agents = [.. CreateSwarm(5).Select(key => key.Agent)];
        ulong first = Claim(agents[0], agents[3], agents[4]);
        ulong second = Claim(agents[0], agents[4]);
        Claim(agents[1], agents[2], agents[3]);

        _log.Read(agents[4].Text, new LogEntry.LossRefuted(first));

        Assert.Null(_log.LastResult.IgnoreReason);
        Assert.Equal([agents[3]], _log.State.Views.Claims.Single(claim => claim.Sequence == first).Absent);
        Assert.DoesNotContain(_log.State.Views.Claims, claim => claim.Sequence == second);
    }

    [Fact]
    public void A_member_has_at_most_four_open_claims()
    {
        AgentId[] agents = [.. CreateSwarm(7).Select(key => key.Agent)];
        ulong other = Claim(agents[0], agents[6]);

        ulong[] claims = [.. agents[2..].Select(absent => Claim(agents[1], absent, agents[0]))];

        Assert.Equal([other, .. claims[1..]], _log.State.Views.Claims.Select(claim => claim.Sequence));
    }

    /// <summary>Otherwise the first claimant could cancel the claim by displacing it with newer ones.</summary>
    [Fact]
    public void Two_members_can_make_the_same_claim()
    {
        AgentId[] agents = [.. CreateSwarm(5).Select(key => key.Agent)];

        ulong first = Claim(agents[0], agents[4]);
        ulong second = Claim(agents[1], agents[4]);
        _log.Read(agents[1].Text, new LogEntry.LossClaimed(_log.State.View.Epoch, [agents[4]]));

        Assert.NotNull(_log.LastResult.IgnoreReason);
        Assert.Equal([first, second], _log.State.Views.Claims.Select(claim => claim.Sequence));
    }

    [Fact]
    public void The_view_digest_does_not_depend_on_member_order()
    {
        MemberView view = ObserverRingsTests.ViewOf(30);
        Digest swarm = Digest.Of([1]);

        Assert.Equal(view.DigestIn(swarm), MemberView.Of(1, view.Members.Reverse(), []).DigestIn(swarm));
        Assert.NotEqual(view.DigestIn(swarm), MemberView.Of(1, view.Members.Skip(1), []).DigestIn(swarm));
    }

    private ulong Claim(AgentId author, params AgentId[] absent)
    {
        _log.Read(author.Text, new LogEntry.LossClaimed(_log.State.View.Epoch, absent));
        Assert.Null(_log.LastResult.IgnoreReason);
        return _log.State.AppliedSequence;
    }

    private MemberView Without(MemberKey gone) => MemberView.Of(
        _log.State.View.Epoch + 1, _log.State.View.Members.Where(member => member.Key != gone), []);

    private MemberKey[] CreateSwarm(int members)
    {
        MemberKey founder = _log.Found("a");
        MemberKey[] keys = [founder, .. Enumerable.Range(1, members - 1).Select(i => _log.Join($"b{i:000}"))];
        _log.Install([founder], keys);
        return keys;
    }
}
