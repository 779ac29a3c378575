using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Rpc;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Workers;
using Swarm.Agent.Sites;
using Swarm.Agent.Workers.Pool;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Configures the web server: a TLS port for peers and remote users, a Unix socket that only the owner can open, and
/// the sockets of campaign programs.
/// The server is constructed before the other services start, so their objects are resolved on first use.
/// </summary>
internal sealed class AgentEndpoints(
    AgentOptions options, IServiceProvider provider, TimeProvider time, ILogger<AgentEndpoints> logger)
    : IConfigureOptions<KestrelServerOptions>, IStartupFilter
{
    /// <summary>The most calls on one connection. The server tracks twice as many, with those just ended.</summary>
    internal const int MaxStreams = 1024;

    // The server returns credit when half of a window is used, so this allows at least 80 MiB/s at 100 ms.
    private const int StreamWindowBytes = 16 << 20;

    private HopServer Hops => provider.GetRequiredService<RouteTable>().Hops;

    public void Configure(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Limits.Http2.MaxStreamsPerConnection = MaxStreams;
        kestrel.Limits.Http2.InitialStreamWindowSize = StreamWindowBytes;
        kestrel.Limits.Http2.InitialConnectionWindowSize = 2 * StreamWindowBytes;
        kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = HttpProtocols.Http2);
        kestrel.Listen(IPAddress.Parse(options.Listen), options.Port, listen =>
        {
            TlsMiddleware.Secure(
                listen,
                () => provider.GetRequiredService<PeerIdentity>().Credentials,
                logger,
                name => provider.GetRequiredService<WorkerAuthority>().CertificateFor(name),
                (EnrolmentTunnel.Protocol, link => provider.GetRequiredService<EnrolmentTunnel>().ServeAsync(link)),
                (TlsMiddleware.Link,
                    WithLabLatency(link => provider.GetRequiredService<PeerService>().LinkAsync(link))),
                (TlsMiddleware.Hop, WithLabLatency(hop => Hops.ServeAsync(hop))),
                (TlsMiddleware.Relay,
                    WithLabLatency(link => provider.GetRequiredService<RelayService>().ServeAsync(link))));
            listen.Use(WithLabLatency);

            // Members and users are few. Workers are many, and anybody else may be hostile.
            listen.Use(next => connection => ConnectionAuthState.In(connection.Items) is { Verdict: { Reason: null } }
                ? next(connection) : ReceiveLimit.ServeAsync(next, connection, time));
        });
        kestrel.ListenUnixSocket(options.Socket);
        kestrel.Listen(provider.GetRequiredService<ProgramChannels>().EndPoint);
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.UseRouting().UseEndpoints(endpoints =>
        {
            provider.GetRequiredService<ControlService>().Map(endpoints);
            provider.GetRequiredService<PeerService>().Map(endpoints);
            SiteService.Map(endpoints);
            provider.GetRequiredService<WorkerLinkService>().Map(endpoints);
        });
        next(app);
    };

    // A connection that came over hops has had their latencies.
    private ConnectionDelegate WithLabLatency(ConnectionDelegate next)
    {
        ConnectionDelegate delayed = LatencyInjector.Wrap(next, provider.GetService<LabNetwork>, time);
        return options.Lab.Latencies is null ? next : one => (Hops.HasDelivered(one) ? next : delayed)(one);
    }
}
