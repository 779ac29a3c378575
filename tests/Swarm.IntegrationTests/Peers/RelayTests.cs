using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Relay;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Security;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>Agents that can only make outgoing connections are reached through a relay.</summary>
[Trait("Tier", "Full")]
public sealed class RelayTests : TlsTestBase
{
    private const int NotRelayed = 1311;
    private const int RelaySilent = 1312;

    private readonly RecordedLog _log = new();
    private readonly int _port = LoopbackPort.Reserve();

    private string RelayedEndpoint => $"127.0.0.1:{_port}";

    [Fact]
    public async Task Messages_and_blobs_reach_the_intended_agent_through_the_relay()
    {
        byte[] content = RandomNumberGenerator.GetBytes(3_000_001);
        await using PeerNode hub = await HubAsync("alice");
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: serving => serving with
        {
            OpenBlob = (_, offset) => new MemoryStream(content, writable: false) { Position = offset },
        });
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        await using RelayClient tunnels = Tunnels(alice, hub);
        bob.Transport.SetIncarnation(bob.Key);
        bob.Transport.Link([alice.AsMember with { Endpoint = RelayedEndpoint }]);
        bob.Transport.Send(alice.Name, new PeerMessage.Heartbeat(7, 0, 0));

        byte[][] received = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => ReadAsync(bob, alice.Name)));
        SwarmException other =
            await Assert.ThrowsAsync<RejectedServerException>(() => ReadAsync(bob, AgentId.Parse("carol")));

        Assert.All(received, one => Assert.Equal(content, one));
        Assert.Contains("agent alice answers, not carol", other.Message, StringComparison.Ordinal);
        Assert.Equal(
            (bob.Key, new PeerMessage.Heartbeat(7, 0, 0)),
            await alice.NextAsync(Ct) is { } said ? (said.From, said.Message) : default);
    }

    [Fact]
    public async Task What_an_agent_sends_before_it_closes_a_connection_reaches_the_caller()
    {
        byte[] content = RandomNumberGenerator.GetBytes(500_000);
        using TcpListener own = new(IPAddress.Loopback, 0);
        own.Start();
        await using PeerNode hub = await HubAsync("alice");
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using RelayClient tunnels = Tunnels(alice, hub, ((IPEndPoint)own.LocalEndpoint).Port);
        for (int round = 0; round < 20; round++)
        {
            using TcpClient caller = new();
            await caller.ConnectAsync(IPAddress.Loopback, _port, Ct);
            using MemoryStream received = new();
            Task reading = caller.GetStream().CopyToAsync(received, Ct);
            using (TcpClient called = await own.AcceptTcpClientAsync(Ct))
            {
                await called.GetStream().WriteAsync(content, Ct);
            }

            await reading;

            Assert.Equal(content.Length, received.Length);
            Assert.Equal(content, received.ToArray());
        }
    }

    [Fact]
    public async Task An_agent_is_reached_again_after_its_relay_was_restarted()
    {
        PeerNode hub = await HubAsync("alice");
        int port = hub.Port;
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        await using RelayClient tunnels = Tunnels(alice, hub);
        Assert.Equal(alice.Name, (await bob.Transport.JoinAsync(RelayedEndpoint, Ct)).Host);

        await hub.DisposeAsync();
        await Assert.ThrowsAsync<SwarmException>(() => bob.Transport.JoinAsync(RelayedEndpoint, Ct));
        await using PeerNode again = await HubAsync("alice", port);

        Assert.Equal(alice.Name, (await bob.Transport.JoinAsync(RelayedEndpoint, Ct)).Host);
    }

    [Fact]
    public async Task An_agent_that_is_not_listed_is_not_relayed_and_both_sides_log_it()
    {
        await using PeerNode hub = await HubAsync("alice");
        await using PeerNode eve = await PeerNode.StartAsync("eve", _swarm);
        await using RelayClient tunnels = Tunnels(eve, hub);

        await Until.HoldsAsync(() => _log.Of(RelaySilent).Count > 0, s_timeout, "eve says that she is not reached");

        Assert.Contains("does its setting 'relays' name", _log.Of(RelaySilent)[0], StringComparison.Ordinal);
        Assert.Contains("eve", _log.Of(NotRelayed)[0], StringComparison.Ordinal);
    }

    private async Task<PeerNode> HubAsync(string relayed, int port = 0) => await PeerNode.StartAsync(
        await _swarm.PeerAsync("hub"), port, log: _log, relayed: new RelayedAgent(AgentId.Parse(relayed), _port));

    private RelayClient Tunnels(PeerNode of, PeerNode hub, int? port = null) => new(
        hub.Endpoint,
        new IPEndPoint(IPAddress.Loopback, port ?? of.Port),
        of.Identity.Credentials,
        TcpDialer.Direct,
        _log.CreateLogger("relay"),
        TimeProvider.System);

    private async Task<byte[]> ReadAsync(PeerNode from, AgentId holder)
    {
        await using Stream stream =
            await from.Transport.OpenAsync(new DataOffer(holder, RelayedEndpoint, 0, Digest.Of("x"u8), 0), 0, 0, Ct);
        using MemoryStream bytes = new();
        await stream.CopyToAsync(bytes, Ct);
        return bytes.ToArray();
    }
}
