using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>The datagrams of a link: only the peer's are accepted, and each only once.</summary>
public sealed class LinkDatagramsTests : IDisposable
{
    private static readonly IPEndPoint s_loopback = new(IPAddress.Loopback, 0);

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(30));
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(DatagramCipher.KeyBytes);

    public void Dispose() => _limit.Dispose();

    [Fact]
    public async Task Each_of_two_links_on_one_port_receives_only_from_its_own_peer()
    {
        using LinkDatagrams bob = Open(s_loopback);
        using LinkDatagrams carol = Open(s_loopback);
        using LinkDatagrams forBob = Open(s_loopback);
        using LinkDatagrams forCarol = Open(new IPEndPoint(IPAddress.Loopback, forBob.Port));
        forBob.Connect(IPAddress.Loopback, bob.Port);
        forCarol.Connect(IPAddress.Loopback, carol.Port);
        bob.Connect(IPAddress.Loopback, forBob.Port);
        carol.Connect(IPAddress.Loopback, forBob.Port);

        carol.Send(new PeerFrame { Incarnation = 2 });
        bob.Send(new PeerFrame { Incarnation = 1 });

        Assert.Equal(1UL, (await NextAsync(forBob))?.Incarnation);
        Assert.Equal(2UL, (await NextAsync(forCarol))?.Incarnation);
    }

    [Fact]
    public async Task Forged_and_replayed_datagrams_are_rejected_and_other_senders_are_filtered()
    {
        using LinkDatagrams receiver = Open(s_loopback);
        using Socket peer = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        using Socket stranger = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        peer.Bind(s_loopback);
        receiver.Connect(IPAddress.Loopback, ((IPEndPoint)peer.LocalEndPoint!).Port);
        IPEndPoint there = new(IPAddress.Loopback, receiver.Port);
        using DatagramCipher cipher = new(_key);
        byte[] datagram = cipher.Seal([8, 9]);

        await stranger.SendToAsync(datagram, there, _limit.Token);
        await peer.SendToAsync(new byte[40], there, _limit.Token);
        await peer.SendToAsync(datagram, there, _limit.Token);
        await peer.SendToAsync(datagram, there, _limit.Token);

        Assert.Null(await NextAsync(receiver));
        Assert.Equal(9UL, (await NextAsync(receiver))?.Incarnation);
        Assert.Null(await NextAsync(receiver));
    }

    [Fact]
    public async Task A_datagram_dropped_by_the_path_is_not_counted_as_received()
    {
        using LinkDatagrams sender = Open(s_loopback);
        using LinkDatagrams receiver = Open(s_loopback);
        sender.Connect(IPAddress.Loopback, receiver.Port);
        receiver.Connect(IPAddress.Loopback, sender.Port);
        List<long> received = [];
        double LoseTwo()
        {
            received.Add(receiver.Number);
            return received.Count <= 2 ? 1 : 0;
        }

        DatagramFilter path =
            new EmulatedPath(TimeSpan.Zero, 0, LoseTwo, TimeProvider.System) { Rule = () => default }.ForwardAsync;
        foreach (ulong datagram in (ulong[])[1, 2, 3])
        {
            sender.Send(new PeerFrame { Incarnation = datagram });
        }

        Assert.Equal(3UL, (await NextAsync(receiver, path))?.Incarnation);
        Assert.Equal([0L, 0, 0], received);
        Assert.Equal(3, receiver.Number);
    }

    [Fact]
    public async Task A_frame_that_exceeds_a_datagram_is_not_sent()
    {
        using LinkDatagrams sender = Open(s_loopback);
        using LinkDatagrams receiver = Open(s_loopback);
        sender.Connect(IPAddress.Loopback, receiver.Port);
        receiver.Connect(IPAddress.Loopback, sender.Port);

        // Each empty message takes two bytes.
        sender.Send(new PeerFrame { Messages = { Enumerable.Repeat(new PeerEnvelope(), 589) } });
        sender.Send(new PeerFrame { Messages = { Enumerable.Repeat(new PeerEnvelope(), 588) } });

        Assert.Equal(588, (await NextAsync(receiver))?.Messages.Count);
    }

    private LinkDatagrams Open(IPEndPoint at) =>
        LinkDatagrams.TryOpen(at, _key) ?? throw new InvalidOperationException("there is no port");

    private async Task<PeerFrame?> NextAsync(LinkDatagrams from, DatagramFilter? filter = null)
    {
        await using IAsyncEnumerator<PeerFrame?> all =
            from.ReadAsync(filter, _limit.Token).GetAsyncEnumerator(_limit.Token);
        Assert.True(await all.MoveNextAsync());
        return all.Current;
    }
}
