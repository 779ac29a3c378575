using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Relay;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Rpc;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Signing;
using Swarm.Agent.Security.Tls;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.IntegrationTests.Security;
using Swarm.Model;

namespace Swarm.IntegrationTests.Peers;

/// <summary>One agent's networking: its peer service on loopback, its transport and its mailbox.</summary>
internal sealed class PeerNode : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly AgentKey _key = AgentKey.New();

    private PeerNode(WebApplication app, RouteTable routes, AgentMailbox mailbox, ILoggerFactory loggers)
    {
        _app = app;
        Identity = routes.Settings.Identity;
        Routes = routes;
        Hop = routes.Hops.ServeAsync;
        Mailbox = mailbox;
        Transport = new GrpcPeerTransport(
            routes.Settings.Options, Identity, mailbox, routes, loggers.CreateLogger<GrpcPeerTransport>(),
            TimeProvider.System);
    }

    public PeerIdentity Identity { get; }

    public AgentId Name => Identity.Self;

    public AgentMailbox Mailbox { get; }

    public GrpcPeerTransport Transport { get; }

    public RouteTable Routes { get; }

    /// <summary>Serves hops; a test may replace it.</summary>
    public ConnectionDelegate Hop { get; set; }

    public required PeerService Service { get; init; }

    public required RelayServer Relay { get; init; }

    /// <summary>Serves links; a test may put something in front of it.</summary>
    public required ConnectionDelegate Link { get; set; }

    public string Endpoint => new Uri(_app.Urls.Single()).Authority;

    public int Port => new Uri(_app.Urls.Single()).Port;

    public MemberKey Key => new(Name, new Incarnation((ulong)Name.Text.Length));

    public Member AsMember =>
        new(Key, _key.PublicKey, Endpoint, new Capabilities([], [], [], Resources.OneCore, 1000));

    public static async Task<PeerNode> StartAsync(
        string name, TestAuthority swarm, int port = 0, Func<PeerHandlers, PeerHandlers>? change = null) =>
        await StartAsync(await swarm.PeerAsync(name), port, change);

    public static async Task<PeerNode> StartAsync(
        PeerIdentity identity,
        int port = 0,
        Func<PeerHandlers, PeerHandlers>? change = null,
        RecordedLog? log = null,
        PeerOptions? options = null,
        params RelayedAgent[] relayed)
    {
        AgentId agent = identity.Self;
        ILoggerFactory loggers = log ?? (ILoggerFactory)NullLoggerFactory.Instance;
        AgentMailbox mailbox = new();
        PeerHandlers serving = new()
        {
            Receive = mailbox.PostOrDrop,
            Welcome = () => new PeerWelcome(agent, Digest.Of("swarm"u8), "nats://127.0.0.1:1", "t0ken", "main", []),
            OpenBlob = (_, _) => null,
            OpenSmall = _ => [],
            Holds = (digests, _) => Task.FromResult<IReadOnlyList<bool>>(new bool[digests.Count]),
            HoldsCopies = _ => false,
            KeepCopies = (_, _) => throw new NotSupportedException(),
            StoreReplica = (_, _, _) => ValueTask.CompletedTask,
            OpenLogs = (_, _) => null,
            OpenLeftovers = (_, _) => throw new NotSupportedException(),
            AdmitAsync = (_, _) => Task.CompletedTask,
            ReadBids = (_, _) => throw new NotSupportedException(),
            CheckHealth = _ => throw new NotSupportedException(),
            DescribeCandidacy = _ => throw new NotSupportedException(),
            ServeBackup = (_, _) => throw new NotSupportedException(),
            MeasureUsage = _ => throw new NotSupportedException(),
            ReadAttemptUsage = (_, _) => throw new NotSupportedException(),
            Import = (_, _) => throw new NotSupportedException(),
            ServeLost = (_, _) => throw new NotSupportedException(),
            Collect = (_, _) => throw new NotSupportedException(),
        };
        PeerNode? node = null;
        ILogger logger = loggers.CreateLogger<PeerNode>();
        RouteTable routes = new(new RoutingSettings(
            identity, options ?? new(), () => new("127.0.0.1", node!.Port), logger, TimeProvider.System));
        PeerService service = new(
            identity,
            change?.Invoke(serving) ?? serving,
            routes,
            loggers.CreateLogger<PeerService>(),
            TimeProvider.System);
        RelayServer relay = new(
            IPAddress.Loopback, relayed, new CallerAuthenticator(identity.Credentials, logger), logger,
            TimeProvider.System);
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(
            kestrel => kestrel.Limits.Http2.MaxStreamsPerConnection = Agent.Hosting.AgentEndpoints.MaxStreams);
        builder.WebHost.ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, port, listen => TlsMiddleware.Secure(
            listen,
            () => identity.Credentials,
            logger,
            certificateFor: null,
            (TlsMiddleware.Link, connection => node!.Link(connection)),
            (TlsMiddleware.Hop, connection => node!.Hop(connection)),
            (TlsMiddleware.Relay, relay.ServeAsync))));
        builder.Services.AddSingleton(service).AddGuardedGrpc();
        WebApplication app = builder.Build();
        service.Map(app);
        node = new PeerNode(app, routes, mailbox, loggers)
        {
            Service = service,
            Relay = relay,
            Link = service.LinkAsync,
        };
        await app.StartAsync();
        return node;
    }

    /// <summary>Returns the next received message with its sender.</summary>
    public async Task<AgentInput.Peer> NextAsync(CancellationToken cancellationToken) =>
        (AgentInput.Peer)await Mailbox.Reader.ReadAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await Transport.DisposeAsync();
        await Routes.DisposeAsync();
        await Relay.DisposeAsync();
        using CancellationTokenSource now = new();
        await now.CancelAsync();
        await _app.StopAsync(now.Token);
        await _app.DisposeAsync();
        _key.Dispose();
    }
}
