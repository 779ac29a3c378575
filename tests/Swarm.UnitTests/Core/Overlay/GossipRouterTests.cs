using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Gossip over the rings: every member receives a message and forwards it once.</summary>
public sealed class GossipRouterTests
{
    private const int Members = 24;

    private static readonly PeerMessage.DataQuery s_message = new(new DataRequest(1, Digest.Of([1]), null, 0));

    private readonly LogBuilder _log = new();
    private readonly Dictionary<AgentId, (MemberKey Key, GossipRouter Gossip)> _all = [];
    private readonly Dictionary<AgentId, int> _received = [];
    private readonly Queue<(MemberKey From, Effect.Send Word)> _inFlight = new();

    public GossipRouterTests()
    {
        foreach (MemberKey key in _log.Gather(Members))
        {
            GossipRouter gossip = new(_log.State, new Rng(key.Incarnation.Sequence));
            gossip.Begin(key);
            _all[key.Agent] = (key, gossip);
        }

        _log.Install(_log.ProposeRings());
        Assert.Null(_log.LastResult.IgnoreReason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_member_receives_a_message_once(bool isWide)
    {
        Broadcast(_log.State.View.Members[3].Key, isWide);
        Deliver(int.MaxValue);

        AssertAllReceivedOnce();
    }

    [Theory]
    [InlineData(5)]
    [InlineData(12)]
    public void A_message_in_flight_arrives_although_the_rings_change(int before)
    {
        Broadcast(_log.State.View.Members[3].Key, isWide: false);
        Deliver(before);
        Digest old = _log.Rings().Rings.Fingerprint();

        _log.Install(_log.ProposeRings(seed: 7) with { Generation = 2 });
        Assert.NotEqual(old, _log.Rings().Rings.Fingerprint());
        Deliver(int.MaxValue);

        AssertAllReceivedOnce();
    }

    [Fact]
    public void A_duplicate_is_not_forwarded()
    {
        Broadcast(_log.State.View.Members[3].Key, isWide: false);
        (MemberKey from, Effect.Send sent) = _inFlight.Peek();
        Deliver(int.MaxValue);
        Outbox outbox = new();

        Assert.False(_all[sent.To].Gossip.OnMessage(from, (PeerMessage.Gossiped)sent.Message, outbox));

        Assert.Empty(outbox.Effects);
    }

    // Otherwise another member could send under the next number, and the real message would be dropped as a duplicate.
    [Fact]
    public void Message_numbers_are_unpredictable()
    {
        Broadcast(_log.State.View.Members[3].Key, isWide: false);
        Broadcast(_log.State.View.Members[3].Key, isWide: false);

        long[] numbers = [.. _inFlight.Select(next => ((PeerMessage.Gossiped)next.Word.Message).Number).Distinct()];
        Assert.Equal(2, numbers.Length);
        Assert.All(numbers, number => Assert.InRange(number, 1_000_000, long.MaxValue));
    }

    private void Broadcast(MemberKey origin, bool isWide)
    {
        Outbox outbox = new();
        _all[origin.Agent].Gossip.Broadcast(s_message, isWide, outbox);
        Send(origin, outbox);
    }

    private void Deliver(int most)
    {
        for (int i = 0; i < most && _inFlight.TryDequeue(out (MemberKey From, Effect.Send Word) next); i++)
        {
            (MemberKey key, GossipRouter gossip) = _all[next.Word.To];
            Outbox outbox = new();
            if (gossip.OnMessage(next.From, (PeerMessage.Gossiped)next.Word.Message, outbox))
            {
                _received[key.Agent] = _received.GetValueOrDefault(key.Agent) + 1;
            }

            Send(key, outbox);
        }
    }

    private void Send(MemberKey from, Outbox outbox)
    {
        foreach (Effect.Send send in outbox.Effects.Cast<Effect.Send>())
        {
            _inFlight.Enqueue((from, send));
        }
    }

    private void AssertAllReceivedOnce()
    {
        Assert.Equal(Members - 1, _received.Count);
        Assert.All(_received.Values, times => Assert.Equal(1, times));
    }
}
