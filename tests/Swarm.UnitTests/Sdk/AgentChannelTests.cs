using System.Buffers.Binary;
using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Swarm.Protocol.Rpc;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Sdk;

/// <summary>Tests the channel of the SDK and peers against misbehaving servers.</summary>
public sealed class AgentChannelTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Every_method_checks_the_shape_of_a_response_before_parsing_it()
    {
        // Field 15 claims almost 2 GiB.
        await using WebApplication server = await StartAsync(Answer(Convert.FromHexString("00000000067afdffffff07")));
        using AgentChannel channel = Open(server);
        (ClientBase Client, ServiceDescriptor Service)[] services =
        [
            (new V1.Control.ControlClient(channel.Invoker), V1.Control.Descriptor),
            (new V1.Peer.PeerClient(channel.Invoker), V1.Peer.Descriptor),
        ];

        foreach ((ClientBase client, ServiceDescriptor service) in services)
        {
            foreach (MethodDescriptor method in service.Methods)
            {
                RpcException failure = await Assert.ThrowsAsync<RpcException>(() => CallAsync(client, method));

                Assert.True(
                    failure.StatusCode == StatusCode.Internal
                        && failure.Status.Detail.Contains("a length in them is wrong", StringComparison.Ordinal),
                    $"{method.FullName}: {failure.Status}");
            }
        }
    }

    [Fact]
    public async Task An_oversize_message_is_neither_sent_nor_received()
    {
        await using WebApplication server = await StartAsync(async call =>
        {
            // Answers only a complete request, so that the response cannot overtake the refusal to send.
            await call.Request.Body.CopyToAsync(Stream.Null);
            await Answer([0, 0, 0x40, 0, 1])(call);
        });
        using AgentChannel channel = Open(server);
        V1.LocateRequest large = new() { Reference = new string('x', GuardedMethod.MaxMessageBytes) };

        RpcException sent = await FailsAsync(StatusCode.ResourceExhausted, channel, request: large);
        RpcException received = await FailsAsync(StatusCode.ResourceExhausted, channel);

        Assert.Contains("is to be sent", sent.Status.Detail, StringComparison.Ordinal);
        Assert.Contains("Received", received.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_compressed_response_is_not_expanded()
    {
        using MemoryStream bomb = new();
        await using (GZipStream gzip = new(bomb, CompressionLevel.Fastest, leaveOpen: true))
        {
            await gzip.WriteAsync(new byte[2 * GuardedMethod.MaxMessageBytes]);
        }

        byte[] frame = [1, 0, 0, 0, 0, .. bomb.ToArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), (int)bomb.Length);
        await using WebApplication server = await StartAsync(call =>
        {
            call.Response.Headers.GrpcEncoding = "gzip";
            return Answer(frame)(call);
        });
        using AgentChannel channel = Open(server);

        await FailsAsync(StatusCode.Unimplemented, channel);
    }

    [Fact]
    public async Task A_missed_deadline_is_a_status_that_names_the_method_and_the_timeout()
    {
        using TcpListener silent = Silent();
        using AgentChannel channel = new(new Uri($"http://{silent.LocalEndpoint}"), new AgentChannelOptions());

        RpcException failure = await FailsAsync(StatusCode.DeadlineExceeded, channel, TimeSpan.FromSeconds(0.5));

        Assert.StartsWith(
            "/swarm.v1.Control/Locate did not end within 00:00:00", failure.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cancelling_and_disposing_throw_operation_canceled()
    {
        using TcpListener silent = Silent();
        using AgentChannel channel = new(new Uri($"http://{silent.LocalEndpoint}"), new AgentChannelOptions());
        V1.Control.ControlClient client = new(channel.Invoker);
        using CancellationTokenSource cancel = new();
        Task unary = client.LocateAsync(new(), cancellationToken: cancel.Token).ResponseAsync;
        Task stream = client.Fetch(new(), cancellationToken: cancel.Token).ResponseStream.MoveNext();
        Task inFlight = client.LocateAsync(new()).ResponseAsync;

        await cancel.CancelAsync();
        await Assert.ThrowsAsync<OperationCanceledException>(() => unary.WaitAsync(s_timeout));
        await Assert.ThrowsAsync<OperationCanceledException>(() => stream.WaitAsync(s_timeout));

        channel.Dispose();
        await Assert.ThrowsAsync<OperationCanceledException>(() => inFlight.WaitAsync(s_timeout));
        await Assert.ThrowsAsync<OperationCanceledException>(async () => await client.LocateAsync(new()));
    }

    [Fact]
    public async Task A_handshake_that_gets_no_answer_is_unavailable()
    {
        using TcpListener silent = Silent();
        using AgentChannel channel = new(
            new Uri($"https://{silent.LocalEndpoint}"),
            new AgentChannelOptions { ConnectTimeout = TimeSpan.FromMilliseconds(200) });

        RpcException failure = await FailsAsync(StatusCode.Unavailable, channel);

        Assert.Contains("the connection timed out", failure.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_answers_no_pings_is_unavailable()
    {
        using TcpListener silent = Silent();
        using AgentChannel channel = new(
            new Uri($"http://{silent.LocalEndpoint}"),
            new AgentChannelOptions { PingDelay = TimeSpan.FromSeconds(1), PingTimeout = TimeSpan.FromSeconds(1) });
        Task stream = new V1.Control.ControlClient(channel.Invoker).Fetch(new()).ResponseStream.MoveNext();
        Task unary = FailsAsync(StatusCode.Unavailable, channel);

        // An empty SETTINGS frame, and then nothing.
        using Socket accepted = await silent.AcceptSocketAsync().WaitAsync(s_timeout);
        await accepted.SendAsync(new byte[] { 0, 0, 0, 4, 0, 0, 0, 0, 0 });

        await unary;
        RpcException failure = await Assert.ThrowsAsync<RpcException>(() => stream.WaitAsync(s_timeout));
        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
    }

    [Fact]
    public async Task The_first_call_after_a_server_has_come_up_reaches_it()
    {
        // Bound but not listening: connections are refused, and the port stays ours.
        using Socket reserved = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        reserved.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using AgentChannel channel = new(new Uri($"http://{reserved.LocalEndPoint}"), new AgentChannelOptions());
        RpcException refused = await FailsAsync(StatusCode.Unavailable, channel);

        await using WebApplication server = await StartAsync(Answer(new byte[5]), reserved);

        Assert.Equal(new V1.LocateReply(), await new V1.Control.ControlClient(channel.Invoker).LocateAsync(new()));
        Assert.Contains("Is the server running at that address?", refused.Status.Detail, StringComparison.Ordinal);
    }

    private static async Task<RpcException> FailsAsync(
        StatusCode code, AgentChannel channel, TimeSpan? timeout = null, V1.LocateRequest? request = null)
    {
        RpcException failure = await Assert.ThrowsAsync<RpcException>(async () =>
            await new V1.Control.ControlClient(channel.Invoker)
                .LocateAsync(request ?? new(), deadline: AgentChannel.DeadlineIn(timeout ?? s_timeout)));
        Assert.True(failure.StatusCode == code, failure.ToString());
        return failure;
    }

    // Calls the generated method with an empty request and waits for the first response.
    private static Task CallAsync(ClientBase client, MethodDescriptor method)
    {
        CallOptions options = new(deadline: AgentChannel.DeadlineIn(s_timeout));
        object[] arguments = method.IsClientStreaming
            ? [options] : [Activator.CreateInstance(method.InputType.ClrType)!, options];
        string name = method.IsClientStreaming || method.IsServerStreaming ? method.Name : $"{method.Name}Async";
        MethodInfo generated = client.GetType().GetMethod(name, [.. arguments.Select(one => one.GetType())])!;
        object call = generated.Invoke(client, arguments)!;
        return call.GetType().GetProperty(method.IsServerStreaming ? "ResponseStream" : "ResponseAsync")!
            .GetValue(call) switch
        {
            IAsyncStreamReader<object> responses => responses.MoveNext(),
            var response => (Task)response!,
        };
    }

    private static RequestDelegate Answer(byte[] body) => async call =>
    {
        call.Response.ContentType = "application/grpc";
        await call.Response.Body.WriteAsync(body);
        call.Response.AppendTrailer("grpc-status", "0");
    };

    private static AgentChannel Open(WebApplication server) =>
        new(new Uri(server.Urls.Single()), new AgentChannelOptions());

    private static TcpListener Silent()
    {
        TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return listener;
    }

    private static async Task<WebApplication> StartAsync(RequestDelegate answer, Socket? bound = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        if (bound is not null)
        {
            builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket = _ => bound);
        }

        WebApplication app = builder.Build();
        app.Run(answer);
        await app.StartAsync();
        return app;
    }
}
