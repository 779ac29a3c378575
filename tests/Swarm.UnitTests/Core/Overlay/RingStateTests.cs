using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Overlay;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Which ring entries are applied, and how rings follow view changes.</summary>
public sealed class RingStateTests
{
    private readonly LogBuilder _log = new();

    [Fact]
    public void Rings_are_installed_with_a_quorum_of_the_ring_committee()
    {
        _log.Gather(9);
        Assert.True(Rings.IsHashOrdered);

        _log.Install(_log.ProposeRings());

        Assert.Null(_log.LastResult.IgnoreReason);
        Assert.Equal((1, false), (Rings.Generation, Rings.IsHashOrdered));
        _log.Install(_log.ProposeRings() with { Generation = 2 });
        Assert.Equal(2, Rings.Generation);
    }

    [Theory]
    [InlineData("again", "2 is next")]
    [InlineData("old", "view 1")]
    [InlineData("few", "4 votes of 5")]
    [InlineData("doubled", "4 votes of 5")]
    [InlineData("others", "0 votes of 5")]
    [InlineData("malformed", "twice")]
    [InlineData("changed", "0 votes of 5")]
    public void Invalid_rings_are_ignored_and_the_previous_ones_remain(string fault, string reason)
    {
        _log.Gather(9);
        _log.Install(_log.ProposeRings());
        Digest before = Rings.Rings.Fingerprint();
        RingProposal next = _log.ProposeRings() with { Generation = 2 };
        MemberKey[] voters = [.. _log.RingCommittee().Members.Take(5)];
        switch (fault)
        {
            case "again":
                _log.Install(_log.ProposeRings());
                break;
            case "old":
                _log.Install(next with { Epoch = 1 });
                break;
            case "few":
                _log.Install(next, voters[..4]);
                break;
            case "doubled":
                _log.Install(next, [.. voters[..4], voters[0]]);
                break;
            case "others":
                MemberKey[] all = [.. _log.State.View.Members.Select(member => member.Key)];
                _log.Install(next, [.. all.Except(_log.RingCommittee().Members)]);
                break;
            case "malformed":
                _log.Install(next with { Rings = [[0, 0, 1, 2, 3, 4, 5, 6, 7], .. next.Rings.Skip(1)] });
                break;
            default:
                _log.Read("a", new LogEntry.RingsInstalled(next with { Diameter = 1 }, _log.Votes(next, voters)));
                break;
        }

        Assert.Contains(reason, _log.LastResult.IgnoreReason);
        Assert.Equal((1, before), (Rings.Generation, Rings.Rings.Fingerprint()));
    }

    [Fact]
    public void When_members_change_the_others_stay_in_their_order()
    {
        MemberKey[] members = _log.Gather(9);
        _log.Install(_log.ProposeRings());
        RingMap old = Rings;

        _log.Install(members, [.. members[..5], .. members[6..], _log.Join("x")]);

        Assert.Equal((0, false, 9), (Rings.Generation, Rings.IsHashOrdered, Rings.Rings.Nodes));
        for (int ring = 0; ring < old.Rings.Count; ring++)
        {
            Assert.Equal(
                Names(old, ring).Where(name => name != members[5].Agent.Text),
                Names(Rings, ring).Where(name => name != "x"));
        }
    }

    [Fact]
    public void Rings_fall_back_to_hash_order_when_most_members_are_new()
    {
        MemberKey[] members = _log.Gather(4);
        _log.Install(_log.ProposeRings());

        _log.Install(members, [.. members, .. "uvwxyz".Select(name => _log.Join(name.ToString()))]);

        Assert.Equal((true, 3), (Rings.IsHashOrdered, Rings.Rings.Count));
    }

    private RingMap Rings => _log.Rings();

    private static IEnumerable<string> Names(RingMap rings, int ring) =>
        rings.Rings.ToOrders()[ring].Select(place => rings.View.Members[place].Agent.Text);
}
