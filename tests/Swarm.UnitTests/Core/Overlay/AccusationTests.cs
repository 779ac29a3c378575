using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>A member is accused in the log only on evidence that noisy measurements cannot produce.</summary>
public sealed class AccusationTests
{
    private readonly LogBuilder _log = new();
    private readonly Outbox _outbox = new();

    [Theory]
    [InlineData(3, 300, 40_000, false, false)]
    [InlineData(7, 40_000, 300, false, false)]
    [InlineData(7, 300, 40_000, true, false)]
    [InlineData(7, 300, 40_000, false, true)]
    public void Latencies_count_only_if_three_witnesses_keep_finding_them_too_low(
        int count, int own, int others, bool settles, bool isAccused)
    {
        (MemberKey[] members, OverlayAgreement agreement) = Gather(count);
        ReportLatencies(agreement, members, own, others);
        agreement.OnRingsComputed(new RingTaskResult(members[0], _log.ProposeRings(), 1, 0, "", [1]), default, _outbox);
        agreement.Work(new Instant(OverlayAgreement.ConfirmMicros - 1), _outbox);
        Assert.Empty(Accused);

        ReportLatencies(agreement, members, own, settles ? own : others);
        agreement.Work(new Instant(OverlayAgreement.ConfirmMicros), _outbox);

        Assert.Equal(isAccused ? [members[1]] : [], Accused);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(-1, true)]
    public void Refused_rings_count_only_if_they_contradict_themselves(int falsifiedBy, bool isAccused)
    {
        (MemberKey[] members, OverlayAgreement agreement) = Gather(3);
        RingSet rings = new(_log.ProposeRings().Rings);
        RingProposal honest = RingProposal.Of(
            _log.State.View.Epoch, rings, new LatencyMatrix(3, (a, b) => 9000 * (a + b)), 1);
        RingProposal proposal = honest with { Diameter = honest.Diameter + falsifiedBy };

        agreement.OnRingsComputed(
            new RingTaskResult(members[1], proposal, 0, 0, "other latencies", []), default, _outbox);

        Assert.Equal(isAccused ? [members[1]] : [], Accused);
    }

    private IEnumerable<MemberKey> Accused => _outbox.Effects.OfType<Effect.Observe>()
        .Select(observe => observe.Event).OfType<AgentEvent.OverlayDataRejected>().Select(rejected => rejected.Member);

    private (MemberKey[] Members, OverlayAgreement Council) Gather(int count)
    {
        _log.Gather(count);
        MemberKey[] members = [.. _log.State.View.Members.Select(member => member.Key)];
        OverlayAgreement agreement = new(_log.Settings, _log.State, new AppendTracker(_log.Settings));
        agreement.Begin(members[0], default);
        return (members, agreement);
    }

    // Member 1 reports one latency to all others, and they report another to it.
    private void ReportLatencies(OverlayAgreement agreement, MemberKey[] members, int own, int others)
    {
        foreach ((int from, MemberKey member) in members.Index())
        {
            int[] places = [.. Enumerable.Range(0, members.Length).Where(to => to != from)];
            agreement.OnLatencyReport(member, new PeerMessage.LatencyReport(
                _log.State.View.Epoch, places, [.. places.Select(to => from == 1 ? own : to == 1 ? others : 300)]));
        }
    }
}
