using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Control;
using Swarm.Agent.Identity;
using Swarm.Agent.Lab;
using Swarm.Agent.Peers;
using Swarm.Agent.Pilots;
using Swarm.Agent.Rpc;
using Swarm.Agent.Telemetry;

namespace Swarm.Agent;

/// <summary>The composition of an agent within a web host, from its options to what it serves.</summary>
public static class AgentServices
{
    /// <summary>Adds an agent.</summary>
    /// <param name="services">Where to.</param>
    /// <param name="options">How it is configured.</param>
    /// <param name="pilots">Starts its pilots; without it there are none.</param>
    public static IServiceCollection AddSwarmAgent(
        this IServiceCollection services, AgentOptions options, IPilotProgram? pilots = null)
    {
        services.AddMetrics();
        services.Configure<SocketTransportOptions>(sockets => sockets.CreateBoundListenSocket = OwnerSocket.Bind);
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton(options);
        services.AddSingleton(provider => new SwarmTelemetry(provider.GetRequiredService<IMeterFactory>()));
        services.AddSingleton(provider => new SwarmAgent(
            options,
            provider.GetRequiredService<SwarmTelemetry>(),
            provider.GetRequiredService<ILoggerFactory>(),
            provider.GetRequiredService<TimeProvider>())
        {
            PilotProgram = pilots,
        });
        services.AddSingleton(provider => provider.GetRequiredService<SwarmAgent>().Control);
        services.AddSingleton(provider => provider.GetRequiredService<SwarmAgent>().Parts.Serving);
        services.AddGrpcReflection();
        AgentHealthCheck.AddTo(services);
        return services.AddGuardedGrpc();
    }

    /// <summary>Listens for peers over TLS, and for the owner on a socket that nobody else can open.</summary>
    public static void ListenFor(this KestrelServerOptions kestrel, AgentOptions options)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Limits.Http2.MaxStreamsPerConnection = 1024;
        kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = HttpProtocols.Http2);
        kestrel.Listen(IPAddress.Parse(options.Listen), options.Port, listen =>
        {
            SwarmAgent agent = kestrel.ApplicationServices.GetRequiredService<SwarmAgent>();
            ILogger log = kestrel.ApplicationServices.GetRequiredService<ILogger<SwarmAgent>>();
            TimeProvider time = kestrel.ApplicationServices.GetRequiredService<TimeProvider>();
            ConnectionDelegate Far(ConnectionDelegate next) => options.Lab.Latencies is null ? next
                : LabDoor.Lengthen(next, () => agent.Parts.Lab, time);
            TlsDoor.Secure(
                listen,
                () => agent.Parts.Identity.Credentials,
                log,
                (TlsDoor.Link, Far(connection => agent.Parts.Serving.LinkAsync(connection))),
                (TlsDoor.Relay, Far(connection => agent.Parts.Relay.ServeAsync(connection))));
            listen.Use(Far);
        });
        kestrel.ListenUnixSocket(options.Socket);
    }

    /// <summary>Serves what the agent answers.</summary>
    public static void MapSwarmAgent(this IEndpointRouteBuilder endpoints)
    {
        SwarmAgent agent = endpoints.ServiceProvider.GetRequiredService<SwarmAgent>();
        agent.Control.Map(endpoints);
        agent.Parts.Serving.Map(endpoints);
    }

    /// <summary>Starts the agent, serves until it is to end, and ends it in order.</summary>
    /// <exception cref="SwarmException">This host cannot run it as configured.</exception>
    public static async Task RunSwarmAgentAsync(this WebApplication app, CancellationToken cancellationToken)
    {
        SwarmAgent agent = app.Services.GetRequiredService<SwarmAgent>();
        AgentOptions options = app.Services.GetRequiredService<AgentOptions>();
        try
        {
            await agent.StartAsync(cancellationToken);
        }
        catch when (agent.Parts.Broker is not null)
        {
            // It would go on without anybody who knows of it.
            await agent.Parts.Broker.StopAsync(evenIfUsed: false, CancellationToken.None);
            throw;
        }

        TimeProvider time = app.Services.GetRequiredService<TimeProvider>();
        ILogger log = app.Services.GetRequiredService<ILogger<SwarmAgent>>();
        AgentIdentity identity = agent.Parts.Identity.Credentials;
        IPAddress own = IPAddress.Parse(options.Listen);
        await using RelayDesk relay = new(own, options.Relayed, new CallerCheck(identity, log), log, time);
        agent.Parts.Relay = relay;
        app.MapSwarmAgent();
        await app.StartAsync(cancellationToken);
        await using RelayLines? lines = options.Through is { } through
            ? new RelayLines(through, new IPEndPoint(own, options.Port), identity, log, time) : null;
        string reason = await agent.RunAsync(cancellationToken);
        await agent.StopAsync(reason, CancellationToken.None);
        await agent.DisposeAsync();
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(2));
        await app.StopAsync(limit.Token);
    }
}
