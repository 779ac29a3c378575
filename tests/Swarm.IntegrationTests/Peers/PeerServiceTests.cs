using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Security.Tls;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.IntegrationTests.Security;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.IntegrationTests.Peers;

/// <summary>The peer service: handshakes, blobs, logs and replicas.</summary>
public sealed class PeerServiceTests : TlsTestBase
{
    [Fact]
    public async Task A_peer_with_a_certificate_gets_the_broker_address_and_the_members()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: serving => serving with
        {
            Welcome = () => new PeerWelcome(
                AgentId.Parse("alice"),
                Digest.Of("s"u8),
                "nats://127.0.0.1:4222",
                "t0ken",
                "main",
                [new KnownPeer(new(AgentId.Parse("alice"), new(3)), "127.0.0.1:7411")]),
        });
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);

        PeerWelcome welcome = await bob.Transport.JoinAsync(alice.Endpoint, Ct);

        Assert.Equal(alice.Name, welcome.Host);
        Assert.Equal(Digest.Of("s"u8), welcome.Swarm);
        Assert.Equal(
            ("nats://127.0.0.1:4222", "t0ken", "main"), (welcome.BrokerUrl, welcome.BrokerToken, welcome.Log));
        KnownPeer known = Assert.Single(welcome.Members);
        Assert.Equal((3UL, "127.0.0.1:7411"), (known.Key.Incarnation.Sequence, known.Endpoint));
        Assert.DoesNotContain("t0ken", welcome.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_caller_is_refused_with_both_versions_named()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        using PeerConnection connection = await ConnectAsync("bob", alice);
        EnterRequest old = new() { Protocol = 23, MaxProtocol = 23, Version = "0.0.9" };

        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            async () => await connection.Client.EnterAsync(old, cancellationToken: Ct));

        Assert.Equal(StatusCode.FailedPrecondition, refused.StatusCode);
        Assert.Contains("0.0.9", refused.Status.Detail, StringComparison.Ordinal);
        Assert.Contains(PeerVersion.Text, refused.Status.Detail, StringComparison.Ordinal);
        Assert.Contains("update that one", refused.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_newer_callee_is_refused_with_both_versions_named()
    {
        await using WebApplication newer = await StartNewerAsync();
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            () => bob.Transport.JoinAsync(new Uri(newer.Urls.Single()).Authority, Ct));

        Assert.Equal(ErrorCode.PeerRefused, refused.Code);
        Assert.Contains("9.9.9", refused.Message, StringComparison.Ordinal);
        Assert.Contains(PeerVersion.Text, refused.Message, StringComparison.Ordinal);
        Assert.Contains("update this one", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unreachable_address_is_reported_with_the_remedy()
    {
        PeerNode gone = await PeerNode.StartAsync("gone", _swarm);
        string endpoint = gone.Endpoint;
        await gone.DisposeAsync();
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);

        SwarmException refused =
            await Assert.ThrowsAsync<SwarmException>(() => bob.Transport.JoinAsync(endpoint, Ct));

        Assert.Equal(ErrorCode.PeerUnreachable, refused.Code);
        Assert.Contains(endpoint, refused.Message, StringComparison.Ordinal);
        Assert.Contains("start it", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("no address")]
    [InlineData("host")]
    [InlineData("host:7411/path")]
    [InlineData("user@host:7411")]
    [InlineData("")]
    public async Task An_invalid_address_is_refused(string endpoint)
    {
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);

        SwarmException refused =
            await Assert.ThrowsAsync<SwarmException>(() => bob.Transport.JoinAsync(endpoint, Ct));

        Assert.Contains(endpoint == "host" ? "host" : "host:port", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_agent_without_a_swarm_is_not_ready_and_a_duplicate_name_is_refused()
    {
        await using PeerNode alice = await PeerNode.StartAsync(
            "alice", _swarm, change: serving => serving with { Welcome = () => null });
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        await using PeerNode namesake = await PeerNode.StartAsync("alice", _swarm);

        SwarmException early =
            await Assert.ThrowsAsync<SwarmException>(() => bob.Transport.JoinAsync(alice.Endpoint, Ct));
        SwarmException twin =
            await Assert.ThrowsAsync<SwarmException>(() => namesake.Transport.JoinAsync(alice.Endpoint, Ct));

        Assert.Equal(ErrorCode.NotReady, early.Code);
        Assert.Contains("used by two agents", twin.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_malformed_message_is_counted_and_skipped_and_a_malformed_frame_closes_the_link()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        using PeerConnection connection = await ConnectAsync("mallory", alice);
        await using LinkConnection link = await connection.LinkAsync(Ct);
        PeerFrame frame = new() { Incarnation = 5, Asks = true };
        frame.Messages.Add(new PeerEnvelope());
        frame.Messages.Add(new PeerEnvelope { Heartbeat = new() { Number = -1 } });
        frame.Messages.Add(new PeerEnvelope { Heartbeat = new() { Number = 2 } });

        await link.WriteAsync(frame, Ct);
        AgentInput.Peer received = await alice.NextAsync(Ct);
        LinkReply answer = await link.ReadAsync(Ct);
        await link.WriteAsync(new EnterReply { Swarm = new() { Sha256 = ByteString.CopyFrom(0xff) } }, Ct);
        RpcException ended = await Assert.ThrowsAsync<RpcException>(async () => await link.ReadAsync(Ct));

        Assert.Equal(new PeerMessage.Heartbeat(2, 0, 0), received.Message);
        Assert.Equal("mallory@5", received.From.ToString());
        Assert.Equal(2, alice.Service.Malformed);
        Assert.Equal(new LinkReply { TrustDigest = alice.Identity.Credentials.Trust.DigestPrefix }, answer);
        Assert.Contains("not a PeerFrame", ended.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Heartbeats_are_sent_as_datagrams_and_acknowledged_on_the_link()
    {
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        using PeerConnection connection = await ConnectAsync("bob", alice);
        await using LinkConnection link = await connection.LinkAsync(Ct);
        PeerEnvelope seventh = new() { Heartbeat = new() { Number = 7 } };
        PeerFrame beat = new() { Incarnation = 5, Messages = { seventh } };

        link.SendDatagram(beat);
        AgentInput.Peer received = await alice.NextAsync(Ct);
        await link.WriteAsync(new PeerFrame { Asks = true }, Ct);
        LinkReply answer = await link.ReadAsync(Ct);

        Assert.Equal(("bob@5", new PeerMessage.Heartbeat(7, 0, 0)), (received.From.ToString(), received.Message));
        Assert.True(link.IsNewDatagramAcknowledged(answer));
        Assert.False(link.IsNewDatagramAcknowledged(answer));
    }

    [Fact]
    public async Task A_blob_is_served_whole_or_by_range()
    {
        byte[] content = RandomNumberGenerator.GetBytes(1_000_003);
        Digest digest = Digest.Of(content);
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: Serve(content));
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);

        byte[] whole = await ReadAsync(bob, alice, digest, 0);
        byte[] rest = await ReadAsync(bob, alice, digest, 700_001);
        byte[] part = await ReadAsync(bob, alice, digest, 300_000, 65_537);
        byte[] nothing = await ReadAsync(bob, alice, digest, content.Length);

        Assert.Equal(content, whole);
        Assert.Equal(content[700_001..], rest);
        Assert.Equal(content[300_000..365_537], part);
        Assert.Empty(nothing);
    }

    [Fact]
    public async Task Blobs_are_fetched_transparently_from_a_restarted_holder()
    {
        byte[] content = RandomNumberGenerator.GetBytes(1_000);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: Serve(content));
        int port = alice.Port;
        Assert.Equal(content, await ReadAsync(bob, alice, Digest.Of(content), 0));
        await alice.DisposeAsync();

        await using PeerNode again = await PeerNode.StartAsync("alice", _swarm, port, Serve(content));

        Assert.Equal(content, await ReadAsync(bob, again, Digest.Of(content), 0));
    }

    [Fact]
    public async Task Content_that_is_gone_or_shorter_is_refused_before_the_first_byte()
    {
        byte[] content = RandomNumberGenerator.GetBytes(1_000);
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: Serve(content));
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);

        SwarmException gone =
            await Assert.ThrowsAsync<SwarmException>(() => ReadAsync(bob, alice, Digest.Of("other"u8), 0));
        SwarmException shorter =
            await Assert.ThrowsAsync<SwarmException>(() => ReadAsync(bob, alice, Digest.Of(content), 1_001));

        Assert.Equal(ErrorCode.InputMissing, gone.Code);
        Assert.Equal(ErrorCode.ChecksumMismatch, shorter.Code);
    }

    [Fact]
    public async Task An_abandoned_transfer_closes_the_holders_stream()
    {
        byte[] content = RandomNumberGenerator.GetBytes(8 << 20);
        TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: serving => serving with
        {
            OpenBlob = (_, _) => new NotifyingStream(content, closed),
        });
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);

        Stream stream = await bob.Transport.OpenAsync(
            new DataOffer(alice.Name, alice.Endpoint, 0, Digest.Of(content), 0), 0, 0, Ct);
        await stream.ReadExactlyAsync(new byte[1_000], Ct);
        await stream.DisposeAsync();

        await closed.Task.WaitAsync(Ct);
    }

    [Fact]
    public async Task Task_output_is_streamed_unchanged()
    {
        PeerLogQuery? asked = null;
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: serving => serving with
        {
            OpenLogs = (query, _) => (asked = query).Activity.Index == 4 ? TwoPiecesAsync(default) : null,
        });
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        PeerLogQuery query = new(new ActivityId(CampaignId.Parse("c"), 4), new Attempt(2), Follow: true, TailLines: 9);

        List<string> received = [];
        await foreach (TaskOutputChunk piece in bob.Transport.LogsAsync(alice.Name, alice.Endpoint, query, Ct))
        {
            received.Add($"{piece.IsError}:{System.Text.Encoding.UTF8.GetString(piece.Content.Span)}");
        }

        PeerLogQuery unknown = query with { Activity = query.Activity with { Index = 5 } };
        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(async () =>
        {
            await foreach (TaskOutputChunk _ in bob.Transport.LogsAsync(alice.Name, alice.Endpoint, unknown, Ct))
            {
            }
        });

        Assert.Equal(["False:one", "True:two"], received);
        Assert.Equal(unknown, asked);
        Assert.Equal(ErrorCode.UnknownActivity, refused.Code);
    }

    [Fact]
    public async Task A_replica_request_is_delivered_and_its_refusal_is_returned()
    {
        List<(Digest, long)> asked = [];
        await using PeerNode alice = await PeerNode.StartAsync("alice", _swarm, change: serving => serving with
        {
            StoreReplica = (digest, sizeBytes, _) =>
            {
                asked.Add((digest, sizeBytes));
                return asked.Count == 1
                    ? ValueTask.CompletedTask
                    : throw new SwarmException(ErrorCode.DiskFull, "there is no room; free some");
            },
        });
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        Digest content = Digest.Of("content"u8);

        await bob.Transport.KeepAsync(alice.Name, alice.Endpoint, content, 7, Ct);
        SwarmException full = await Assert.ThrowsAsync<SwarmException>(async () =>
            await bob.Transport.KeepAsync(alice.Name, alice.Endpoint, content, 7, Ct));

        Assert.Equal([(content, 7L), (content, 7L)], asked);
        Assert.Equal(ErrorCode.DiskFull, full.Code);
        Assert.Contains("there is no room; free some", full.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_request_reaches_a_restarted_agent_but_not_another_at_its_address()
    {
        PeerNode alice = await PeerNode.StartAsync("alice", _swarm);
        await using PeerNode bob = await PeerNode.StartAsync("bob", _swarm);
        (string endpoint, int port) = (alice.Endpoint, alice.Port);
        await bob.Transport.KeepAsync(alice.Name, endpoint, Digest.Of("x"u8), 1, Ct);
        await alice.DisposeAsync();
        await using PeerNode again = await PeerNode.StartAsync("alice", _swarm, port);

        await bob.Transport.KeepAsync(again.Name, endpoint, Digest.Of("x"u8), 1, Ct);
        SwarmException other = await Assert.ThrowsAsync<RejectedServerException>(async () =>
            await bob.Transport.KeepAsync(AgentId.Parse("carol"), endpoint, Digest.Of("x"u8), 1, Ct));

        Assert.Contains("not carol", other.Message, StringComparison.Ordinal);
    }

    private async Task<PeerConnection> ConnectAsync(string from, PeerNode to) =>
        new(to.Endpoint, to.Name, await _swarm.PeerAsync(from), new PeerOptions(), TimeProvider.System);

    private static Func<PeerHandlers, PeerHandlers> Serve(byte[] content) => serving => serving with
    {
        OpenBlob = (digest, offset) => digest == Digest.Of(content)
            ? new MemoryStream(content, writable: false) { Position = offset }
            : null,
    };

    private async Task<byte[]> ReadAsync(
        PeerNode from, PeerNode holder, Digest digest, long offset, long length = 0)
    {
        await using Stream stream = await from.Transport.OpenAsync(
            new DataOffer(holder.Name, holder.Endpoint, 0, digest, 0), offset, length, Ct);
        using MemoryStream bytes = new();
        await stream.CopyToAsync(bytes, Ct);
        return bytes.ToArray();
    }

    private static async IAsyncEnumerable<TaskOutputChunk> TwoPiecesAsync([EnumeratorCancellation] CancellationToken ct)
    {
        yield return new TaskOutputChunk("one"u8.ToArray(), IsError: false);
        await Task.CompletedTask.WaitAsync(ct);
        yield return new TaskOutputChunk("two"u8.ToArray(), IsError: true);
    }

    private async Task<WebApplication> StartNewerAsync()
    {
        PeerIdentity newer = await _swarm.PeerAsync("newer");
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            TlsMiddleware.Secure(listen, () => newer.Credentials, NullLogger.Instance);
        }));
        builder.Services.AddGrpc();
        WebApplication app = builder.Build();
        app.MapGrpcService<NewerPeer>();
        await app.StartAsync();
        return app;
    }

    private sealed class NewerPeer : Peer.PeerBase
    {
        public override Task<EnterReply> Enter(EnterRequest request, ServerCallContext context) =>
            Task.FromResult(new EnterReply { Version = "9.9.9", Protocol = ProtocolVersion.Latest + 1 });
    }

    /// <summary>A stream that signals when it is disposed.</summary>
    private sealed class NotifyingStream(byte[] content, TaskCompletionSource closed)
        : MemoryStream(content, writable: false)
    {
        protected override void Dispose(bool disposing)
        {
            closed.TrySetResult();
            base.Dispose(disposing);
        }
    }
}
