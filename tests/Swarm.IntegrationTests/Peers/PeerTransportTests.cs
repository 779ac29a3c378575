using Microsoft.AspNetCore.Connections;
using Swarm.Agent.Configuration;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Peers.Routing;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Security;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>Links between agents deliver messages in order, with the authenticated sender, across reconnects.</summary>
public sealed class PeerTransportTests : TlsTestBase
{
    [Fact]
    public async Task Two_agents_exchange_ten_thousand_messages_each_way_in_order()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("robert", _swarm);
        Join(alice, bob);
        Join(bob, alice);

        Task there = SendAllAsync(alice, bob, 10_000);
        Task back = SendAllAsync(bob, alice, 10_000);
        await Task.WhenAll(there, back);

        Assert.Equal(0, alice.Transport.Dropped + bob.Transport.Dropped);
    }

    [Fact]
    public async Task A_link_to_an_unreachable_peer_keeps_the_newest_messages_and_counts_the_dropped()
    {
        PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        Member gone = bob.AsMember;
        int port = bob.Port;
        await bob.DisposeAsync();
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        alice.Transport.SetIncarnation(alice.Key);
        alice.Transport.Link([gone]);

        for (int i = 1; i <= 5_000; i++)
        {
            alice.Transport.Send(gone.Agent, new PeerMessage.DataReply(i, null));
        }

        Assert.Equal(5_000 - PeerLink.Capacity, alice.Transport.Dropped);
        await using PeerNode back = await PeerNode.StartAsync("bob", _swarm, port);
        AgentInput.Peer first = await back.NextAsync(Ct);
        Assert.Equal(5_000 - PeerLink.Capacity + 1, ((PeerMessage.DataReply)first.Message).Number);
    }

    [Fact]
    public async Task A_link_reconnects_to_a_restarted_peer()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        int port = bob.Port;
        Join(alice, bob);
        await SendAllAsync(alice, bob, 10);

        await bob.DisposeAsync();
        await Until.HoldsAsync(() => !alice.Transport.IsLinked(bob.Name), s_timeout, "the break is noticed");
        await using PeerNode again = await PeerNode.StartAsync("bob", _swarm, port);

        await SendAllAsync(alice, again, 10);
    }

    [Fact]
    public async Task Pings_detect_an_unresponsive_peer()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        await using FreezableProxy proxy = new(new Uri($"http://{bob.Endpoint}"));
        Member behind = bob.AsMember with { Endpoint = proxy.Address.Authority };
        alice.Transport.SetIncarnation(alice.Key);
        alice.Transport.Link([behind]);
        await SendAllAsync(alice, bob, 10);

        proxy.Freeze();
        long frozen = TimeProvider.System.GetTimestamp();
        await Until.HoldsAsync(() => !alice.Transport.IsLinked(bob.Name), s_timeout, "the silence is noticed");

        Assert.True(TimeProvider.System.GetElapsedTime(frozen) < TimeSpan.FromSeconds(10));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task An_overloaded_agent_keeps_a_silent_link_until_it_has_recovered()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        await using FreezableProxy proxy = new(new Uri($"http://{bob.Endpoint}"));
        alice.Transport.SetIncarnation(alice.Key);
        alice.Transport.Link([bob.AsMember with { Endpoint = proxy.Address.Authority }]);
        await SendAllAsync(alice, bob, 10);
        int checks = 0;
        alice.Routes.Load.Links = LinkLoad.ManyLinks;
        alice.Routes.Load.Starvation = new(TimeProvider.System, () => TimeSpan.FromHours(++checks));
        await Until.HoldsAsync(() => alice.Routes.Load.IsOverloaded, s_timeout, "the load is noticed");

        // There is at most one check a second, and the timeout is two.
        proxy.Freeze();
        alice.Routes.To("bob").InUse!.AskNow();
        await Until.HoldsAsync(() => checks >= 5, s_timeout, "the timeout has passed");
        Assert.True(alice.Transport.IsLinked(bob.Name));

        alice.Routes.Load.Starvation = new(TimeProvider.System, () => default);
        await Until.HoldsAsync(() => !alice.Transport.IsLinked(bob.Name), s_timeout, "the silence is noticed");
    }

    [Fact]
    public async Task Heartbeats_come_over_the_link_where_no_datagram_arrives()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        int lost = 0;
        ConnectionDelegate link = bob.Link;
        bob.Link = connection =>
        {
            EmulatedPath blocked = new(TimeSpan.Zero, 0, () => Interlocked.Increment(ref lost), TimeProvider.System)
            {
                Rule = () => default,
            };
            connection.Features.Set<DatagramFilter>(blocked.ForwardAsync);
            return link(connection);
        };
        Join(alice, bob);
        await SendAllAsync(alice, bob, 1);

        for (int number = 1; number <= 20; number++)
        {
            alice.Transport.Send(bob.Name, new PeerMessage.Heartbeat(number, 0, 0));
            Assert.Equal(new PeerMessage.Heartbeat(number, 0, 0), (await bob.NextAsync(Ct)).Message);
        }

        await Until.HoldsAsync(() => Volatile.Read(ref lost) > 0, s_timeout, "datagrams were sent and lost");
    }

    [RequiresTool("iptables", "ss", AsRoot = true)]
    public async Task Bids_are_sent_once_on_a_good_path_and_also_as_datagrams_on_a_lossy_one()
    {
        // A reopened link would be loss-free.
        PeerOptions patient = new() { PingLimit = TimeSpan.FromSeconds(20) };
        await using PeerNode alice = await PeerNode.StartAsync(await _swarm.PeerAsync("alice"), options: patient);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        Join(alice, bob);
        long said = 0;
        void Bid() => alice.Transport.Send(bob.Name, new PeerMessage.BidSubmitted(new Bid(1, 0, ++said, 0, 0, [], [])));
        async Task<long> ReceiveAsync() => ((PeerMessage.BidSubmitted)(await bob.NextAsync(Ct)).Message).Bid.Number;
        while (said < 20)
        {
            Bid();
            Assert.Equal(said, await ReceiveAsync());
        }

        await using InboundPacketDrop lost = await InboundPacketDrop.DropAllAsync(Environment.ProcessId, bob.Port);
        HashSet<long> seen = [];
        await Until.HoldsAsync(
            async () =>
            {
                Bid();
                return bob.Mailbox.Depth > 0 && !seen.Add(await ReceiveAsync());
            },
            TimeSpan.FromSeconds(30),
            "a bid comes twice");
    }

    [Fact]
    public async Task Links_wait_until_the_agent_knows_its_incarnation()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        alice.Transport.Link([bob.AsMember]);
        alice.Transport.Send(bob.Name, new PeerMessage.DataReply(1, null));
        Assert.Equal(0, bob.Mailbox.Depth);

        alice.Transport.SetIncarnation(alice.Key);

        AgentInput.Peer said = await bob.NextAsync(Ct);
        Assert.Equal(alice.Key, said.From);
    }

    [Fact]
    public async Task A_message_too_large_for_a_link_is_dropped_and_the_next_one_arrives()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        Join(alice, bob);
        AgentId[] many = [.. Enumerable.Range(0, 1_000_000).Select(i => AgentId.Parse($"agent-number-{i}"))];

        alice.Transport.Send(bob.Name, new PeerMessage.Suspected(1, many));
        alice.Transport.Send(bob.Name, new PeerMessage.DataReply(7, null));
        AgentInput.Peer said = await bob.NextAsync(Ct);

        Assert.Equal(new PeerMessage.DataReply(7, null), said.Message);
        Assert.Equal(1, alice.Transport.Dropped);
    }

    [Fact]
    public async Task Links_follow_the_view_and_exclude_the_agent_itself()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        alice.Transport.SetIncarnation(alice.Key);
        alice.Transport.Link([alice.AsMember, bob.AsMember]);
        await SendAllAsync(alice, bob, 1);
        alice.Transport.Send(alice.Name, new PeerMessage.DataReply(1, null));

        alice.Transport.Link([alice.AsMember]);
        alice.Transport.Send(bob.Name, new PeerMessage.DataReply(2, null));

        Assert.False(alice.Transport.IsLinked(bob.Name));
        Assert.Equal(0, alice.Mailbox.Depth);
        Assert.Equal(0, bob.Mailbox.Depth);
    }

    [Fact]
    public async Task Another_agent_at_a_peers_address_receives_nothing()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode eve = await PeerNode.StartAsync("eve", _swarm);
        AgentId bob = AgentId.Parse("bob");
        alice.Transport.SetIncarnation(alice.Key);
        alice.Transport.Link([eve.AsMember with { Key = new MemberKey(bob, new Incarnation(1)) }]);

        alice.Transport.Send(bob, new PeerMessage.DataReply(1, null));
        SwarmException refused = await Assert.ThrowsAsync<RejectedServerException>(
            async () => await alice.Transport.OpenAsync(
                new DataOffer(bob, eve.Endpoint, 0, Digest.Of("x"u8), 0), 0, 0, Ct));

        Assert.Contains("agent eve answers, not bob", refused.Message, StringComparison.Ordinal);
        Assert.False(alice.Transport.IsLinked(bob));
        Assert.Equal(0, eve.Mailbox.Depth);
    }

    private static void Join(PeerNode from, PeerNode to)
    {
        from.Transport.SetIncarnation(from.Key);
        from.Transport.Link([to.AsMember]);
    }

    // Batches of a thousand, because a link drops what exceeds its queue.
    private async Task SendAllAsync(PeerNode from, PeerNode to, int count)
    {
        for (int sent = 0; sent < count;)
        {
            int lot = Math.Min(1_000, count - sent);
            for (int i = 1; i <= lot; i++)
            {
                from.Transport.Send(to.Name, new PeerMessage.DataReply(sent + i, null));
            }

            for (int i = 1; i <= lot; i++)
            {
                AgentInput.Peer said = await to.NextAsync(Ct);
                Assert.Equal(from.Key, said.From);
                Assert.Equal(sent + i, ((PeerMessage.DataReply)said.Message).Number);
            }

            sent += lot;
        }
    }
}
