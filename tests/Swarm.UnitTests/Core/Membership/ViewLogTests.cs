using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Validation of view changes and loss claims, and view digests.</summary>
public sealed class ViewLogTests
{
    private readonly FoldedLog _log = new();

    [Theory]
    [InlineData(2, 2)]
    [InlineData(5, 4)]
    [InlineData(6, 4)]
    [InlineData(50, 34)]
    [InlineData(100, 67)]
    [InlineData(102, 68)]
    public void A_view_stands_with_a_quorum_of_the_one_before(int members, int needed)
    {
        MemberKey[] keys = Become(members);
        Assert.Equal(needed, new Quorum(members).Size);

        _log.Install([.. keys.Take(needed - 1), keys[0]], keys[..^1]);
        Assert.Contains($"{needed - 1} votes of {needed}", _log.News.IgnoreReason, StringComparison.Ordinal);

        _log.Install(keys[..needed], keys[..^1]);
        Assert.Null(_log.News.IgnoreReason);
        Assert.Equal(members - 1, _log.Fold.View.Members.Count);
    }

    [Fact]
    public void Votes_for_another_view_do_not_count()
    {
        MemberKey[] keys = Become(6);
        MemberView wanted = Without(keys[5]);
        MemberView other = Without(keys[4]);
        ViewVote[] votes =
        [
            .. keys.Select((voter, i) => new ViewVote(
                wanted.Epoch, (i < 3 ? wanted : other).DigestIn(_log.Fold.Views.Swarm), voter, new byte[] { 1 })),
        ];

        _log.Read("a", new LogEntry.ViewInstalled(wanted, votes, 0));
        Assert.Contains("3 votes of 4", _log.News.IgnoreReason, StringComparison.Ordinal);

        votes[3] = votes[3] with { View = votes[0].View };
        _log.Read("a", new LogEntry.ViewInstalled(wanted, votes, 0));
        Assert.Null(_log.News.IgnoreReason);
    }

    [Fact]
    public void Who_did_not_ask_is_no_member_and_nobody_is_one_twice()
    {
        MemberKey[] keys = Become(3);
        MemberKey stranger = new(AgentId.Parse("stranger"), new Incarnation(2));

        _log.Install(keys, [.. keys, stranger]);
        Assert.NotNull(_log.News.IgnoreReason);

        _log.Install(keys, [.. keys, keys[1]]);
        Assert.NotNull(_log.News.IgnoreReason);
        Assert.Equal(keys, _log.Fold.View.Members.Select(member => member.Key));
    }

    [Fact]
    public void Who_is_there_answers_all_who_claim_that_it_is_lost()
    {
        AgentId[] agents = [.. Become(5).Select(key => key.Agent)];
        ulong first = Claim(agents[0], agents[3], agents[4]);
        ulong second = Claim(agents[0], agents[4]);
        Claim(agents[1], agents[2], agents[3]);

        _log.Read(agents[4].Text, new LogEntry.LossRefuted(first));

        Assert.Null(_log.News.IgnoreReason);
        Assert.Equal([agents[3]], _log.Fold.Views.Claims.Single(claim => claim.Sequence == first).Absent);
        Assert.DoesNotContain(_log.Fold.Views.Claims, claim => claim.Sequence == second);
    }

    [Fact]
    public void Whoever_claims_without_end_has_four_claims()
    {
        AgentId[] agents = [.. Become(7).Select(key => key.Agent)];
        ulong other = Claim(agents[0], agents[6]);

        ulong[] claims = [.. agents[2..].Select(absent => Claim(agents[1], absent, agents[0]))];

        Assert.Equal([other, .. claims[1..]], _log.Fold.Views.Claims.Select(claim => claim.Sequence));
    }

    /// <summary>Otherwise the first claimant could cancel the claim by displacing it with newer ones.</summary>
    [Fact]
    public void What_one_claims_another_can_claim_too()
    {
        AgentId[] agents = [.. Become(5).Select(key => key.Agent)];

        ulong first = Claim(agents[0], agents[4]);
        ulong second = Claim(agents[1], agents[4]);
        _log.Read(agents[1].Text, new LogEntry.LossClaimed(_log.Fold.View.Epoch, [agents[4]]));

        Assert.NotNull(_log.News.IgnoreReason);
        Assert.Equal([first, second], _log.Fold.Views.Claims.Select(claim => claim.Sequence));
    }

    [Fact]
    public void A_view_is_the_same_in_whatever_order_its_members_came()
    {
        MemberView view = ObserverRingsTests.ViewOf(30);
        Digest swarm = Digest.Of([1]);

        Assert.Equal(view.DigestIn(swarm), MemberView.Of(1, view.Members.Reverse(), []).DigestIn(swarm));
        Assert.NotEqual(view.DigestIn(swarm), MemberView.Of(1, view.Members.Skip(1), []).DigestIn(swarm));
    }

    private ulong Claim(AgentId author, params AgentId[] absent)
    {
        _log.Read(author.Text, new LogEntry.LossClaimed(_log.Fold.View.Epoch, absent));
        Assert.Null(_log.News.IgnoreReason);
        return _log.Fold.AppliedSequence;
    }

    private MemberView Without(MemberKey gone) => MemberView.Of(
        _log.Fold.View.Epoch + 1, _log.Fold.View.Members.Where(member => member.Key != gone), []);

    private MemberKey[] Become(int members)
    {
        MemberKey founder = _log.Found("a");
        MemberKey[] keys = [founder, .. Enumerable.Range(1, members - 1).Select(i => _log.Join($"b{i:000}"))];
        _log.Install([founder], keys);
        return keys;
    }
}
