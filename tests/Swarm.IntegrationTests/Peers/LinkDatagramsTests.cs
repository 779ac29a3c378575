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
    private static readonly IPEndPoint s_here = new(IPAddress.Loopback, 0);

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(30));
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(DatagramCipher.KeyBytes);

    public void Dispose() => _limit.Dispose();

    [Fact]
    public async Task Each_of_two_links_to_one_port_hears_its_own_peer_alone()
    {
        using LinkDatagrams bob = Open(s_here);
        using LinkDatagrams carol = Open(s_here);
        using LinkDatagrams forBob = Open(s_here);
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
    public async Task What_is_forged_or_said_again_is_no_word_and_what_comes_from_elsewhere_does_not_come_at_all()
    {
        using LinkDatagrams hears = Open(s_here);
        using Socket peer = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        using Socket stranger = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        peer.Bind(s_here);
        hears.Connect(IPAddress.Loopback, ((IPEndPoint)peer.LocalEndPoint!).Port);
        IPEndPoint there = new(IPAddress.Loopback, hears.Port);
        using DatagramCipher seal = new(_key);
        byte[] word = seal.Seal([8, 9]);

        await stranger.SendToAsync(word, there, _limit.Token);
        await peer.SendToAsync(new byte[40], there, _limit.Token);
        await peer.SendToAsync(word, there, _limit.Token);
        await peer.SendToAsync(word, there, _limit.Token);

        Assert.Null(await NextAsync(hears));
        Assert.Equal(9UL, (await NextAsync(hears))?.Incarnation);
        Assert.Null(await NextAsync(hears));
    }

    [Fact]
    public async Task What_the_way_loses_was_never_heard()
    {
        using LinkDatagrams says = Open(s_here);
        using LinkDatagrams hears = Open(s_here);
        says.Connect(IPAddress.Loopback, hears.Port);
        hears.Connect(IPAddress.Loopback, says.Port);
        List<long> heard = [];
        double LoseTwo()
        {
            heard.Add(hears.Number);
            return heard.Count <= 2 ? 1 : 0;
        }

        hears.Filter = new EmulatedPath(TimeSpan.Zero, 0, LoseTwo, TimeProvider.System).ForwardAsync;
        foreach (ulong word in (ulong[])[1, 2, 3])
        {
            says.Send(new PeerFrame { Incarnation = word });
        }

        Assert.Equal(3UL, (await NextAsync(hears))?.Incarnation);
        Assert.Equal([0L, 0, 0], heard);
        Assert.Equal(3, hears.Number);
    }

    [Fact]
    public async Task What_does_not_fit_into_a_datagram_is_not_sent()
    {
        using LinkDatagrams says = Open(s_here);
        using LinkDatagrams hears = Open(s_here);
        says.Connect(IPAddress.Loopback, hears.Port);
        hears.Connect(IPAddress.Loopback, says.Port);

        // Each empty message takes two bytes.
        says.Send(new PeerFrame { Messages = { Enumerable.Repeat(new PeerEnvelope(), 589) } });
        says.Send(new PeerFrame { Messages = { Enumerable.Repeat(new PeerEnvelope(), 588) } });

        Assert.Equal(588, (await NextAsync(hears))?.Messages.Count);
    }

    private LinkDatagrams Open(IPEndPoint at) =>
        LinkDatagrams.TryOpen(at, _key) ?? throw new InvalidOperationException("there is no port");

    private async Task<PeerFrame?> NextAsync(LinkDatagrams from)
    {
        await using IAsyncEnumerator<PeerFrame?> all = from.ReadAsync(_limit.Token).GetAsyncEnumerator(_limit.Token);
        Assert.True(await all.MoveNextAsync());
        return all.Current;
    }
}
