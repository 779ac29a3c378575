using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Gossip over the rings: every member receives a message and forwards it once.</summary>
public sealed class GossipTests
{
    private const int Members = 24;

    private static readonly PeerMessage.DataQuery s_word = new(new DataRequest(1, Digest.Of([1]), null, 0));

    private readonly FoldedLog _log = new();
    private readonly Dictionary<AgentId, (MemberKey Key, GossipRouter Gossip)> _all = [];
    private readonly Dictionary<AgentId, int> _heard = [];
    private readonly Queue<(MemberKey From, Effect.Send Word)> _underWay = new();

    public GossipTests()
    {
        foreach (MemberKey key in _log.Gather(Members))
        {
            GossipRouter gossip = new(_log.Fold, new Rng(key.Incarnation.Sequence));
            gossip.Begin(key);
            _all[key.Agent] = (key, gossip);
        }

        _log.Install(_log.ProposeRings());
        Assert.Null(_log.News.IgnoreReason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Everybody_hears_it_as_news_once(bool isWide)
    {
        Say(_log.Fold.View.Members[3].Key, isWide);
        Deliver(int.MaxValue);

        AssertAllHeardOnce();
    }

    [Theory]
    [InlineData(5)]
    [InlineData(12)]
    public void News_under_way_arrives_though_the_rings_change(int before)
    {
        Say(_log.Fold.View.Members[3].Key, isWide: false);
        Deliver(before);
        Digest old = _log.Rings().Rings.Fingerprint();

        _log.Install(_log.ProposeRings(seed: 7) with { Generation = 2 });
        Assert.NotEqual(old, _log.Rings().Rings.Fingerprint());
        Deliver(int.MaxValue);

        AssertAllHeardOnce();
    }

    [Fact]
    public void What_comes_again_goes_nowhere()
    {
        Say(_log.Fold.View.Members[3].Key, isWide: false);
        (MemberKey from, Effect.Send word) = _underWay.Peek();
        Deliver(int.MaxValue);
        Outbox outbox = new();

        Assert.False(_all[word.To].Gossip.OnMessage(from, (PeerMessage.Gossiped)word.Message, outbox));

        Assert.Empty(outbox.Effects);
    }

    // Otherwise another member could send under the next number, and the real message would be dropped as a duplicate.
    [Fact]
    public void Nobody_can_tell_the_number_of_what_comes_next()
    {
        Say(_log.Fold.View.Members[3].Key, isWide: false);
        Say(_log.Fold.View.Members[3].Key, isWide: false);

        long[] numbers = [.. _underWay.Select(next => ((PeerMessage.Gossiped)next.Word.Message).Number).Distinct()];
        Assert.Equal(2, numbers.Length);
        Assert.All(numbers, number => Assert.InRange(number, 1_000_000, long.MaxValue));
    }

    private void Say(MemberKey origin, bool isWide)
    {
        Outbox outbox = new();
        _all[origin.Agent].Gossip.Broadcast(s_word, isWide, outbox);
        Send(origin, outbox);
    }

    private void Deliver(int most)
    {
        for (int i = 0; i < most && _underWay.TryDequeue(out (MemberKey From, Effect.Send Word) next); i++)
        {
            (MemberKey key, GossipRouter gossip) = _all[next.Word.To];
            Outbox outbox = new();
            if (gossip.OnMessage(next.From, (PeerMessage.Gossiped)next.Word.Message, outbox))
            {
                _heard[key.Agent] = _heard.GetValueOrDefault(key.Agent) + 1;
            }

            Send(key, outbox);
        }
    }

    private void Send(MemberKey from, Outbox outbox)
    {
        foreach (Effect.Send send in outbox.Effects.Cast<Effect.Send>())
        {
            _underWay.Enqueue((from, send));
        }
    }

    private void AssertAllHeardOnce()
    {
        Assert.Equal(Members - 1, _heard.Count);
        Assert.All(_heard.Values, times => Assert.Equal(1, times));
    }
}
