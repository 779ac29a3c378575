using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Links;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Peers;
using Swarm.IntegrationTests.Security;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Lab;

/// <summary>Lab links behave like real ones, with added latency.</summary>
public sealed class LatencyInjectorTests : TlsTestBase
{
    // Slightly less than the latency, because clocks and timers differ by a tick.
    private static readonly TimeSpan s_least = TimeSpan.FromMilliseconds(45);

    [Fact]
    public async Task Heartbeat_datagrams_are_delayed_by_the_emulated_latency()
    {
        string sites = Path.GetTempFileName();
        await File.WriteAllTextAsync(sites, "site,alice,bob\nalice,0,50\nbob,50,0\n", Ct);
        LabNetwork lab = new(new LabOptions { Latencies = sites }, "alice", NullLogger.Instance, TimeProvider.System);
        File.Delete(sites);
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        alice.Link = LatencyInjector.Wrap(alice.Link, () => lab, TimeProvider.System);
        using PeerConnection connection = new(
            alice.Endpoint, alice.Name, await _swarm.PeerAsync("bob"), new PeerOptions(), TimeProvider.System);
        await using LinkConnection link = await connection.LinkAsync(Ct);
        PeerEnvelope seventh = new() { Heartbeat = new() { Number = 7 } };
        PeerFrame beat = new() { Incarnation = 5, Messages = { seventh } };

        long began = Stopwatch.GetTimestamp();
        link.SendDatagram(beat);
        AgentInput.Peer received = await alice.NextAsync(Ct);
        TimeSpan took = Stopwatch.GetElapsedTime(began);
        await link.WriteAsync(new PeerFrame { Asks = true }, Ct);
        LinkReply answer = await link.ReadAsync(Ct);

        Assert.Equal(new PeerMessage.Heartbeat(7, 0, 0), received.Message);
        Assert.InRange(took, s_least, s_timeout);
        Assert.True(link.IsNewDatagramAcknowledged(answer));
    }
}
