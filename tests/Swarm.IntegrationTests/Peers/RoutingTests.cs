using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Tls;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Security;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>Members that cannot dial each other.</summary>
public sealed class RoutingTests : TlsTestBase
{
    [Theory]
    [InlineData("za", "Reversed")]
    [InlineData("ab zb", "b")]
    [InlineData("ba bc dc dz", "bcd")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Messages_calls_and_data_take_any_chain_of_connections(string wires, string path)
    {
        await using PeerMesh mesh = await PeerMesh.StartAsync(_swarm, wires);
        await mesh.UntilPathAsync('a', "z", path);

        mesh['a'].Transport.Send(mesh['z'].Name, new PeerMessage.Heartbeat(7, 0, 0));

        Assert.Equal(mesh['a'].Key, (await mesh['z'].NextAsync(Ct)).From);
        Assert.Equal(PeerMesh.Content, await mesh.ReadAsync('a', 'z', Ct));
        Assert.InRange(mesh['a'].Routes.To("z").Report().ReceivedBytes, 2_000_000, 3_000_000);
    }

    [Fact]
    public async Task An_agent_does_not_dial_itself_for_a_member_with_the_same_loopback_address()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);

        IOException refused = await Assert.ThrowsAsync<IOException>(
            () => alice.Routes.OpenAsync(Model.AgentId.Parse("bob"), alice.Endpoint, Traffic.Calls, Ct));

        Assert.Contains("listens only on its own host", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Tier", "Full")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_broken_link_is_bypassed_until_it_heals(bool silently)
    {
        await using PeerMesh mesh = await PeerMesh.StartAsync(_swarm, "ab zb az");
        await mesh.UntilPathAsync('a', "z", "Direct");
        await mesh.UntilPathAsync('b', "z", "Reversed");
        await mesh.ReadAsync('a', 'z', Ct);

        mesh['a', 'z'].Cut(silently);
        Assert.Equal(PeerMesh.Content, await mesh.ReadAsync('a', 'z', Ct));
        await mesh.UntilPathAsync('a', "z", "b");
        Assert.InRange(await ForwardedOfOneReadAsync(), 2_000_000, long.MaxValue);
        mesh['a', 'z'].Heal();
        await mesh.UntilPathAsync('a', "z", "Direct");

        Assert.InRange(await ForwardedOfOneReadAsync(), 0, 1_000_000);

        async Task<long> ForwardedOfOneReadAsync()
        {
            long before = mesh['b'].Routes.ForwardedBytes;
            await mesh.ReadAsync('a', 'z', Ct);
            return mesh['b'].Routes.ForwardedBytes - before;
        }
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_forwarder_that_carries_the_link_and_drops_the_rest_is_bypassed()
    {
        await using PeerMesh mesh = await PeerMesh.StartAsync(_swarm, "ab bz cz");
        await mesh.UntilPathAsync('a', "z", "b");
        mesh['a', 'c'].Heal();
        await mesh.UntilPathAsync('a', "c", "Direct");
        mesh['b'].Hop = async connection =>
        {
            await HopFraming.WriteAsync(connection.Transport.Output.AsStream(), new HopReply(), Ct);
            await connection.Transport.Input.CopyToAsync(Stream.Null, Ct);
        };

        // The honest forwarder answers later than the usual head start.
        mesh['c'].Hop = async connection =>
        {
            await Testbed.Until.DelayAsync(TimeSpan.FromSeconds(1));
            await mesh['c'].Routes.Hops.ServeAsync(connection);
        };

        Assert.Equal(PeerMesh.Content, await mesh.ReadAsync('a', 'z', Ct));
        await mesh.UntilPathAsync('a', "z", "c");
    }

    [Fact]
    public async Task A_member_forwards_only_for_members_to_members_and_only_if_it_may()
    {
        await using PeerMesh mesh = await PeerMesh.StartAsync(_swarm, "ab bz ac cd dz", closed: "b");
        await mesh.UntilPathAsync('a', "z", "cd");
        using TestAuthority otherSite = new();
        PeerIdentity stranger = await otherSite.PeerAsync("a");
        PeerIdentity member = mesh['a'].Identity;

        Assert.Equal("", await AskAsync(member, mesh['d'], new() { Target = "z" }));
        Assert.Equal("its setting 'peers.forward' is false", await AskAsync(member, mesh['b'], new() { Target = "z" }));
        await Assert.ThrowsAnyAsync<IOException>(() => AskAsync(stranger, mesh['d'], new() { Target = "z" }));
        HopRequest[] refused =
        [
            new() { Target = mesh['z'].Endpoint }, new() { Target = "unknown" }, new() { Target = "z", Traffic = 9 },
            new() { Target = "z", Passed = { "d" } }, new() { Target = "z", Passed = { Enumerable.Repeat("x", 9) } },
        ];
        foreach (HopRequest request in refused)
        {
            Assert.Equal("it has no path there", await AskAsync(member, mesh['d'], request));
        }

        Assert.Equal(0, mesh['b'].Routes.ForwardedBytes);
    }

    [Fact]
    public async Task Downloads_at_their_bound_leave_room_for_links_and_for_other_members()
    {
        await using PeerMesh mesh = await PeerMesh.StartAsync(_swarm, "ab bz");
        await mesh.UntilPathAsync('a', "z", "b");
        RouteTable hub = mesh['b'].Routes;
        HopRequest data = new() { Target = "z", Traffic = (int)Traffic.Data };

        Assert.Equal(256, Enumerable.Range(0, 1000).Count(_ => hub.Quota.TryEnter(Traffic.Data, mesh['a'].Name)));

        Assert.True(hub.IsForwardingFull);
        Assert.Equal("it forwards too many connections", await AskAsync(mesh['a'].Identity, mesh['b'], data));
        Assert.Equal("", await AskAsync(mesh['a'].Identity, mesh['b'], new() { Target = "z" }));
        Assert.Equal("", await AskAsync(mesh['z'].Identity, mesh['b'], data));
        mesh['a', 'b'].Cut();
        await Until.HoldsAsync(() => hub.Forwarded == 256, s_timeout, "closed connections are released");
    }

    [Fact]
    public async Task Only_an_encrypted_connection_to_the_log_is_forwarded()
    {
        await using PeerMesh mesh = await PeerMesh.StartAsync(_swarm, "ab");
        using TcpListener broker = new(IPAddress.Loopback, 0);
        broker.Start();
        string closed = $"127.0.0.1:{LoopbackPort.Reserve()}";
        await using LogPath hub = new(mesh['b'].Routes, () => []);
        await using LogPath leaf = new(mesh['a'].Routes, () => [closed]);
        await hub.ConnectAsync(new Uri($"tls://{broker.LocalEndpoint}"), Ct);
        hub.OnOpened();
        using Socket first = await broker.AcceptSocketAsync(Ct);
        RouteTable routes = mesh['a'].Routes;
        routes.Offers.Want(routes.To(RouteTable.LogName), this, true);
        await Until.HoldsAsync(() => routes.Offers.WaysTo(routes.To(RouteTable.LogName)).Any(), s_timeout, "an offer");

        await Assert.ThrowsAsync<SocketException>(async () => await leaf.ConnectAsync(new($"nats://{closed}"), Ct));
        Socket client = await leaf.ConnectAsync(new Uri($"tls://{closed}"), Ct);

        using Socket second = await broker.AcceptSocketAsync(Ct);
        await second.SendAsync("I"u8.ToArray(), Ct);
        Assert.Equal(1, await client.ReceiveAsync(new byte[8], Ct));
    }

    private async Task<string> AskAsync(PeerIdentity caller, PeerNode forwarder, HopRequest request)
    {
        await using Stream hop = await PeerDialer.SecureAsync(
            await PathDialer.DirectAsync(TcpDialer.Direct, forwarder.Endpoint, Ct),
            "",
            TlsMiddleware.Hop,
            caller.Credentials.Context,
            ServerCertificateValidator.PinFirst(),
            Ct);
        await HopFraming.WriteAsync(hop, request, Ct);
        return (await HopFraming.ReadAsync(hop, HopReply.Parser, Ct)).Refusal;
    }
}
