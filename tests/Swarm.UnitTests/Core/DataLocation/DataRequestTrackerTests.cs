using Swarm.Core.Local.DataLocation;
using Swarm.Core.Local.Membership;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.DataLocation;

/// <summary>Which peers an agent of a large swarm queries for data.</summary>
public sealed class DataRequestTrackerTests
{
    private const long WaitMicros = 300_000;

    private static readonly Digest s_content = Digest.Of([7]);

    private readonly LogBuilder _log = new();
    private readonly Outbox _outbox = new();
    private readonly DataRequestTracker _tracker;
    private readonly MemberKey _self;
    private readonly CampaignGraph _graph;

    public DataRequestTrackerTests()
    {
        MemberKey[] few = [_log.Found("a"), .. ((string[])["b", "c", "d"]).Select(name => _log.Join(name))];
        _log.Install([few[0]], few);
        _graph = _log.Submit(("made", []), ("read", ["made"]), ("unread", ["made"]));
        ActivityOutcome done = new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);
        _log.Run(_graph, 0, few[1], done);
        _log.Run(_graph, 1, few[2], done);
        MemberKey[] many = [.. few, .. Enumerable.Range(10, 16).Select(i => _log.Join($"x{i}"))];
        _log.Install(few, many);
        Assert.Equal(20, _log.State.View.Members.Count);

        _self = many[^1];
        FailureDetector detector = new(_log.Settings);
        GossipRouter gossip = new(_log.State, new Rng(1));
        gossip.Begin(_self);
        _tracker = new DataRequestTracker(_log.Settings, _log.State, detector, new LinkTable(1), gossip);
    }

    [Fact]
    public void Only_the_holders_known_from_the_log_are_queried()
    {
        Request(0);

        Assert.Equal(["b", "c"], Sent().Select(send => send.To.Text).Order());
        Assert.All(Sent(), send => Assert.Null(Assert.IsType<PeerMessage.DataQuery>(send.Message).Request.Producer));
    }

    [Fact]
    public void The_fetch_starts_once_all_known_holders_have_replied()
    {
        Request(0);
        Offer("b", 1_000);
        Assert.Empty(_outbox.Effects.OfType<Effect.Fetch>());

        Offer("c", 2_000);
        Assert.Equal(2, Assert.Single(_outbox.Effects.OfType<Effect.Fetch>()).Offers.Count);
    }

    [Fact]
    public void The_query_is_gossiped_when_known_holders_do_not_offer_the_data()
    {
        Request(0);
        _outbox.Clear();
        _tracker.OnTick(_self.Agent, new Instant(WaitMicros), _outbox);

        Assert.NotEmpty(Sent());
        Assert.All(Sent(), send => Assert.IsType<PeerMessage.Gossiped>(send.Message));
    }

    [Fact]
    public void A_query_without_known_holders_is_gossiped_at_once()
    {
        Request(null);

        Assert.NotEmpty(Sent());
        Assert.All(Sent(), send => Assert.IsType<PeerMessage.Gossiped>(send.Message));
    }

    [Theory]
    [InlineData("b", true)]
    [InlineData("nobody", false)]
    public void A_negative_reply_from_the_named_member_is_final(string place, bool isDenied)
    {
        LogBuilder log = new();
        MemberKey[] few = [log.Found("a"), log.Join("b"), log.Join("c")];
        log.Install([few[0]], few);
        AgentId self = few[0].Agent;
        DataRequestTracker tracker = CreateTracker(log);
        DataRequest request = new(1, null, (DataRef.At)DataRef.Parse($"{place}://x"), 0);

        tracker.Start(request, self, default, _outbox);
        for (int round = 1; round <= log.Settings.OfferRounds; round++)
        {
            Instant now = new(round * log.Settings.OfferWaitMicros);
            tracker.OnOffered(few[1].Agent, new PeerMessage.DataReply(1, null), self, now, _outbox);
            tracker.OnOffered(few[2].Agent, new PeerMessage.DataReply(1, null), self, now, _outbox);
            tracker.OnTick(self, now, _outbox);
        }

        Effect.Fetch answer = Assert.Single(_outbox.Effects.OfType<Effect.Fetch>());
        Assert.Empty(answer.Offers);
        Assert.Equal(isDenied, answer.IsDenied);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(100, false)]
    public void A_silent_member_gets_time_to_hash_a_large_file(int seconds, bool isInTime)
    {
        LogBuilder log = new();
        MemberKey[] few = [log.Found("a"), log.Join("b"), log.Join("c")];
        log.Install([few[0]], few);
        AgentId self = few[0].Agent;
        DataRequestTracker tracker = CreateTracker(log);

        tracker.Start(new DataRequest(1, null, (DataRef.At)DataRef.Parse("b://x"), 0), self, default, _outbox);
        tracker.OnOffered(few[2].Agent, new PeerMessage.DataReply(1, null), self, default, _outbox);
        for (long micros = 0; micros < seconds * 1_000_000L; micros += 100_000)
        {
            tracker.OnTick(self, new Instant(micros), _outbox);
        }

        Instant end = new(seconds * 1_000_000L);
        DataOffer offer = new(few[1].Agent, "b:1", 1, s_content, 0);
        tracker.OnOffered(few[1].Agent, new PeerMessage.DataReply(1, offer), self, end, _outbox);

        Effect.Fetch answer = Assert.Single(_outbox.Effects.OfType<Effect.Fetch>());
        Assert.Equal(isInTime ? [offer] : [], answer.Offers);
        Assert.False(answer.IsDenied);
        Assert.InRange(Sent().Count(send => send.To == few[1].Agent), 5, 11);
    }

    [Theory]
    [InlineData("c")]
    [InlineData("b")]
    public void Only_the_named_agent_can_answer_for_a_path_despite_aliases(string alias)
    {
        LogBuilder log = new();
        Capabilities posing = log.Settings.Capabilities with { Aliases = [alias] };
        MemberKey[] few = [log.Found("a"), log.Join("b"), log.Join("c", posing)];
        log.Install([few[0]], few);
        DataRequestTracker tracker = CreateTracker(log);
        AgentId self = few[0].Agent;
        tracker.Start(new DataRequest(1, null, (DataRef.At)DataRef.Parse("b://x"), 0), self, default, _outbox);

        DataOffer forged = new(few[2].Agent, "c:1", 1, Digest.Of([8]), 0);
        tracker.OnOffered(few[2].Agent, new PeerMessage.DataReply(1, forged), self, default, _outbox);
        DataOffer right = new(few[1].Agent, "b:1", 1_000, s_content, 0);
        tracker.OnOffered(few[1].Agent, new PeerMessage.DataReply(1, right), self, default, _outbox);

        Assert.Equal([right], Assert.Single(_outbox.Effects.OfType<Effect.Fetch>()).Offers);
    }

    [Theory]
    [InlineData(1, 0, "b")]
    [InlineData(10, 0, "c")]
    [InlineData(10, 8, "c")]
    [InlineData(10, 10, "b")]
    [InlineData(10, 0, "b", true)]
    public void The_fastest_direct_holder_comes_first(
        int timesFaster, int transfers, string best, bool isRelayed = false)
    {
        LogBuilder log = new();
        MemberKey[] few = [log.Found("a"), log.Join("b"), log.Join("c")];
        log.Install([few[0]], few);
        AgentId self = few[0].Agent;
        LinkTable links = new(1);
        links.OnPath(few[2].Agent, isRelayed ? [few[1].Agent] : []);
        links.Add(new AgentInput.TransferMeasured(few[1].Agent, 1 << 20, 1_000_000), self);
        links.Add(new AgentInput.TransferMeasured(few[2].Agent, 1 << 20, 1_000_000 / timesFaster), self);
        DataRequestTracker tracker = CreateTracker(log, links);
        tracker.Start(new DataRequest(1, s_content, null, 0), self, default, _outbox);

        DataOffer first = new(few[1].Agent, "b:1", 1 << 20, s_content, 0);
        tracker.OnOffered(few[1].Agent, new PeerMessage.DataReply(1, first), self, default, _outbox);
        DataOffer second = new(few[2].Agent, "c:1", 1 << 20, s_content, transfers);
        tracker.OnOffered(few[2].Agent, new PeerMessage.DataReply(1, second), self, default, _outbox);

        IReadOnlyList<DataOffer> offers = Assert.Single(_outbox.Effects.OfType<Effect.Fetch>()).Offers;
        Assert.Equal((best, 2), (offers[0].Holder.Text, offers.Count));
    }

    private static DataRequestTracker CreateTracker(LogBuilder log, LinkTable? links = null) => new(
        log.Settings,
        log.State,
        new FailureDetector(log.Settings),
        links ?? new LinkTable(1),
        new GossipRouter(log.State, new Rng(1)));

    private void Request(int? madeBy) => _tracker.Start(
        new DataRequest(1, s_content, null,
            0)
        { Producer = madeBy is { } index ? new ActivityId(_graph.Id, index) : null },
        _self.Agent,
        default,
        _outbox);

    private void Offer(string holder, long micros)
    {
        AgentId from = AgentId.Parse(holder);
        DataOffer offer = new(from, $"{holder}:1", 1, s_content, 0);
        _tracker.OnOffered(from, new PeerMessage.DataReply(1, offer), _self.Agent, new Instant(micros), _outbox);
    }

    private IReadOnlyList<Effect.Send> Sent() => [.. _outbox.Effects.OfType<Effect.Send>()];
}
