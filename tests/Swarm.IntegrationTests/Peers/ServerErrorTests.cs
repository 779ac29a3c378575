using System.Net;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Rpc;
using Swarm.IntegrationTests.Agents;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>How the agent's gRPC set-up ends, reports and logs calls whose method does not return normally.</summary>
public sealed class ServerErrorTests : IAsyncLifetime
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private readonly LogCollector _log = new();
    private readonly Channel<StatusCode> _ended = Channel.CreateBounded<StatusCode>(8);
    private readonly Service _service = new();
    private WebApplication _app = null!;
    private AgentChannel _channel = null!;

    private Control.ControlClient Client => new(_channel.Invoker);

    public async ValueTask InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(_log).AddFilter("Microsoft", LogLevel.Warning);
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(_service).AddGuardedGrpc();
        _app = builder.Build();
        _app.MapGrpcService<Service>().RequireCaller(_ => null, status => _ended.Writer.TryWrite(status));
        await _app.StartAsync();
        _channel = new AgentChannel(new Uri(_app.Urls.Single()), new AgentChannelOptions());
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _channel.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_crash_is_logged_and_tells_the_client_nothing()
    {
        RpcException failure = await Assert.ThrowsAsync<RpcException>(async () => await Client.StopAsync(new()));

        Assert.Equal(new Status(StatusCode.Internal, "The server failed; its log says why."), failure.Status);
        LogCollector.Entry entry = Assert.Single(_log.Entries);
        Assert.Equal((3100, "secret"), (entry.EventId, entry.Exception?.Message));
    }

    [Fact]
    public async Task An_agent_whose_event_loop_has_ended_is_unavailable_and_logs_no_fault()
    {
        RpcException failure = await Assert.ThrowsAsync<RpcException>(async () => await Client.DrainAsync(new()));

        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
        Assert.Empty(_log.Entries);
    }

    [Theory]
    [InlineData("x", 4096)]
    [InlineData("𝄞", 341)]
    public async Task A_long_reason_is_cut_between_characters_to_fit_stock_clients(string character, int kept)
    {
        RpcException failure = await Assert.ThrowsAsync<RpcException>(async () =>
            await Client.EvictAsync(new EvictRequest { Reason = string.Concat(Enumerable.Repeat(character, 70_000)) }));

        Assert.Equal(string.Concat(Enumerable.Repeat(character, kept)), failure.Status.Detail);
        Assert.Equal("108", failure.Trailers.GetValue("swarm-code"));
    }

    [Fact]
    public async Task An_oversize_response_is_not_sent()
    {
        RpcException failure = await Assert.ThrowsAsync<RpcException>(async () => await Client.AgentStatusAsync(new()));

        Assert.Equal(StatusCode.ResourceExhausted, failure.StatusCode);
        Assert.Contains("is to be sent; the limit is 4194304", failure.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_abandoned_upload_is_cancelled_not_complete_and_not_logged()
    {
        using (AsyncClientStreamingCall<PutChunk, PutReply> call = Client.Put())
        {
            await call.RequestStream.WriteAsync(new PutChunk());
            await _service.Received.Task.WaitAsync(s_limit);
        }

        Assert.Equal(StatusCode.Cancelled, await EndedAsync());
        Assert.False(_service.HasCompletedUpload);
        Assert.Empty(_log.Entries);
    }

    // The race in the HTTP layer needs many tries; see RequestWriter.
    [Fact]
    public async Task An_upload_that_is_refused_while_it_waits_for_flow_control_ends_with_the_reason()
    {
        BackupChunk chunk = new() { Content = ByteString.CopyFrom(new byte[256 << 10]) };
        for (int i = 0; i < 50; i++)
        {
            using AgentChannel channel = new(new Uri(_app.Urls.Single()), new AgentChannelOptions());
            using AsyncClientStreamingCall<BackupChunk, RestoreReply> call =
                new Control.ControlClient(channel.Invoker).Restore();

            RpcException failure = await Assert.ThrowsAsync<RpcException>(async () =>
            {
                while (true)
                {
                    await call.RequestStream.WriteAsync(chunk).WaitAsync(s_limit);
                }
            });

            Assert.Equal("the disk is full", failure.Status.Detail);
        }
    }

    [Fact]
    public async Task An_abandoned_download_is_cancelled_and_not_logged()
    {
        using (AsyncServerStreamingCall<FetchChunk> call = Client.Fetch(new()))
        {
            await call.ResponseStream.MoveNext().WaitAsync(s_limit);
        }

        Assert.Equal(StatusCode.Cancelled, await EndedAsync());
        Assert.Empty(_log.Entries);
    }

    [Fact]
    public async Task The_server_ends_a_call_at_its_deadline_even_if_the_client_does_not()
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = s_limit };
        using HttpRequestMessage request = new(HttpMethod.Post, $"{_app.Urls.Single()}/swarm.v1.Control/Locate")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "grpc-timeout", "200m" } },
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
        };

        using HttpResponseMessage response = await http.SendAsync(request);

        Assert.Equal("4", response.Headers.GetValues("grpc-status").Single());
        Assert.Contains(await EndedAsync(), new[] { StatusCode.DeadlineExceeded, StatusCode.Cancelled });
        Assert.Empty(_log.Entries);
    }

    private Task<StatusCode> EndedAsync() => _ended.Reader.ReadAsync().AsTask().WaitAsync(s_limit);

    private sealed class Service : Control.ControlBase
    {
        internal TaskCompletionSource Received { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal bool HasCompletedUpload { get; private set; }

        public override Task<StopReply> Stop(StopRequest request, ServerCallContext context) =>
            throw new InvalidOperationException("secret");

        public override Task<DrainReply> Drain(DrainRequest request, ServerCallContext context) =>
            throw new ChannelClosedException();

        public override Task<EvictReply> Evict(EvictRequest request, ServerCallContext context) =>
            throw new RpcException(
                new Status(StatusCode.PermissionDenied, request.Reason), new Metadata { { "swarm-code", "108" } });

        public override Task<AgentStatusReply> AgentStatus(AgentStatusRequest request, ServerCallContext context) =>
            Task.FromResult(new AgentStatusReply { Agent = new string('x', GuardedMethod.MaxMessageBytes) });

        public override async Task<LocateReply> Locate(LocateRequest request, ServerCallContext context)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.CancellationToken);
            return new LocateReply();
        }

        public override async Task<PutReply> Put(IAsyncStreamReader<PutChunk> requestStream, ServerCallContext context)
        {
            await foreach (PutChunk _ in requestStream.ReadAllAsync(context.CancellationToken))
            {
                Received.TrySetResult();
            }

            HasCompletedUpload = true;
            return new PutReply();
        }

        public override async Task<RestoreReply> Restore(
            IAsyncStreamReader<BackupChunk> requestStream, ServerCallContext context)
        {
            await requestStream.ReadAllAsync(context.CancellationToken).Take(8).CountAsync();
            throw new RpcException(new Status(StatusCode.ResourceExhausted, "the disk is full"));
        }

        // Endless, because Kestrel discards the writes to an aborted stream until a pool thread cancels the token.
        public override Task Fetch(
            FetchRequest request, IServerStreamWriter<FetchChunk> responseStream, ServerCallContext context) =>
            responseStream.WriteAllAsync(
                AsyncEnumerable.InfiniteSequence(0, 0)
                    .Select(_ => new FetchChunk { Content = ByteString.CopyFrom(new byte[64 << 10]) }),
                context.CancellationToken);
    }
}
