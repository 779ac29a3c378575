using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Identity;
using Swarm.IntegrationTests.Identity;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>The bounded pool of blob connections never closes one during a call.</summary>
public sealed class BlobDoorsTests : TestOverTls
{
    [Fact]
    public async Task The_oldest_connection_is_closed_once_nobody_uses_it_and_what_it_opened_is_read_to_the_end()
    {
        byte[] content = new byte[32 << 20];
        Digest digest = Digest.Of(content);
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: serving => serving with
        {
            OpenBlob = (_, offset) => new MemoryStream(content, writable: false) { Position = offset },
        });
        PeerIdentity bob = await _swarm.PeerAsync("bob");
        using PeerConnectionPool doors = new(
            (agent, endpoint) => new PeerConnection(endpoint, agent, bob, new PeerOptions(), TimeProvider.System));
        using PeerConnectionPool.Lease use = doors.Acquire(alice.Name, alice.Endpoint);

        for (int i = 0; i < PeerConnectionPool.Capacity; i++)
        {
            doors.Acquire(AgentId.Parse($"other-{i}"), alice.Endpoint).Dispose();
        }

        await using Stream opened = await use.Connection.OpenBlobAsync(digest, 0, 0, Ct);
        use.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => use.Connection.EnterAsync(Ct));
        using MemoryStream read = new();
        await opened.CopyToAsync(read, Ct);
        Assert.Equal(content.Length, read.Length);
    }

    [Fact]
    public async Task A_connection_that_is_closed_while_a_new_list_is_told_does_not_end_the_upkeep()
    {
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        AgentIdentity credentials = bob.Identity.Credentials;
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        KnownPeer peer = new(new(AgentId.Parse("alice"), new(1)), silent.LocalEndpoint.ToString()!);
        TaskCompletionSource looked = new();
        IdentityMaintenance upkeep = new(
            credentials, bob.Transport, () => [peer], NullLogger.Instance, TimeProvider.System)
        {
            AfterCheck = _ =>
            {
                looked.TrySetResult();
                return Task.CompletedTask;
            },
        };
        _swarm.Revoke("nobody");
        Assert.True(credentials.Trust.TryAdopt(_swarm.Authority.TrustText));
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(Ct);

        Task running = upkeep.RunAsync(ending.Token);
        using TcpClient called = await silent.AcceptTcpClientAsync(Ct);
        await bob.Transport.DisposeAsync();

        Assert.Same(looked.Task, await Task.WhenAny(looked.Task, running));
        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
