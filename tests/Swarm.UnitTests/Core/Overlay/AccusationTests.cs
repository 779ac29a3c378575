using Swarm.Core;
using Swarm.Core.Membership;
using Swarm.Core.Overlay;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>A member is named in the log only on evidence that noisy measurements cannot produce.</summary>
public sealed class AccusationTests
{
    private readonly FoldedLog _log = new();
    private readonly Outbox _outbox = new();

    [Theory]
    [InlineData(3, 300, 40_000, false, false)]
    [InlineData(7, 40_000, 300, false, false)]
    [InlineData(7, 300, 40_000, true, false)]
    [InlineData(7, 300, 40_000, false, true)]
    public void Latencies_count_only_if_three_witnesses_keep_finding_them_too_low(
        int count, int own, int others, bool settles, bool isNamed)
    {
        (MemberKey[] members, RingCouncil council) = Gather(count);
        Tell(council, members, own, others);
        council.OnArranged(new RingFinding(members[0], _log.ProposeRings(), 1, 0, "", [1]), default, _outbox);
        council.Work(new Instant(RingCouncil.ConfirmMicros - 1), _outbox);
        Assert.Empty(Named);

        Tell(council, members, own, settles ? own : others);
        council.Work(new Instant(RingCouncil.ConfirmMicros), _outbox);

        Assert.Equal(isNamed ? [members[1]] : [], Named);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(-1, true)]
    public void Refused_rings_count_only_if_they_contradict_themselves(int falsifiedBy, bool isNamed)
    {
        (MemberKey[] members, RingCouncil council) = Gather(3);
        RingSet rings = new(_log.ProposeRings().Rings);
        RingProposal honest = RingProposal.Of(
            _log.Fold.View.Epoch, rings, new LatencyMatrix(3, (a, b) => 9000 * (a + b)), 1);
        RingProposal proposal = honest with { Diameter = honest.Diameter + falsifiedBy };

        council.OnArranged(new RingFinding(members[1], proposal, 0, 0, "other latencies", []), default, _outbox);

        Assert.Equal(isNamed ? [members[1]] : [], Named);
    }

    private IEnumerable<MemberKey> Named => _outbox.Effects.OfType<Effect.Observe>()
        .Select(observe => observe.Event).OfType<AgentEvent.OverlayDoubted>().Select(doubted => doubted.Member);

    private (MemberKey[] Members, RingCouncil Council) Gather(int count)
    {
        _log.Gather(count);
        MemberKey[] members = [.. _log.Fold.View.Members.Select(member => member.Key)];
        RingCouncil council = new(_log.Settings, _log.Fold, new AppendTable(_log.Settings));
        council.Begin(members[0], default);
        return (members, council);
    }

    // Member 1 reports one latency to all others, and they report another to it.
    private void Tell(RingCouncil council, MemberKey[] members, int own, int others)
    {
        foreach ((int from, MemberKey member) in members.Index())
        {
            int[] places = [.. Enumerable.Range(0, members.Length).Where(to => to != from)];
            council.OnTold(member, new PeerMessage.LatenciesTold(
                _log.Fold.View.Epoch, places, [.. places.Select(to => from == 1 ? own : to == 1 ? others : 300)]));
        }
    }
}
