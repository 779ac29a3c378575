using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Security;

/// <summary>A server that presents its own certificate with another swarm's trust list.</summary>
internal sealed class ImpostorServer : Peer.PeerBase, IAsyncDisposable
{
    private readonly string _trust;
    private WebApplication _app = null!;
    private int _enrolments;

    private ImpostorServer(string trust) => _trust = trust;

    public string Endpoint => new Uri(_app.Urls.Single()).Authority;

    /// <summary>What it answers when it is asked whether it issued a token.</summary>
    public byte[] Proof { get; set; } = [];

    /// <summary>The number of enrolment requests that it received.</summary>
    public int Enrolments => Volatile.Read(ref _enrolments);

    public static async Task<ImpostorServer> StartAsync(PeerIdentity identity, string trust)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            TlsMiddleware.Secure(listen, () => identity.Credentials, NullLogger.Instance);
        }));
        ImpostorServer server = new(trust);
        builder.Services.AddSingleton(server).AddGrpc();
        server._app = builder.Build();
        server._app.MapGrpcService<ImpostorServer>();
        await server._app.StartAsync();
        return server;
    }

    public override Task<TrustList> Trust(TrustList request, ServerCallContext context) =>
        Task.FromResult(new TrustList { Text = _trust });

    public override Task<HelloReply> Hello(HelloRequest request, ServerCallContext context) =>
        Task.FromResult(new HelloReply { ProofB = Google.Protobuf.ByteString.CopyFrom(Proof) });

    public override Task<EnrolReply> Enrol(EnrolRequest request, ServerCallContext context)
    {
        Interlocked.Increment(ref _enrolments);
        return Task.FromResult(new EnrolReply());
    }

    public async ValueTask DisposeAsync() => await _app.DisposeAsync();
}
