using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Relay;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Hosting;

/// <summary>Runs the relay server for <c>relays</c> and the relay client for <c>through</c>.</summary>
internal sealed class RelayService(
    AgentOptions options, PeerIdentity identity, TimeProvider time, ILogger<RelayService> logger)
    : IHostedService, IListeningObserver, IAsyncDisposable
{
    private readonly IPAddress _address = IPAddress.Parse(options.Listen);
    private RelayServer? _server;
    private RelayClient? _client;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _server = new RelayServer(
            _address, options.Relayed, new CallerAuthenticator(identity.Credentials, logger), logger, time);
        return Task.CompletedTask;
    }

    public Task OnListeningAsync()
    {
        if (options.Through is { } relay)
        {
            IPEndPoint own = IPEndPoint.Parse($"{HostPort.OfListener(_address, options.Port)}");
            _client = new RelayClient(relay, own, identity.Credentials, options.Peers.Dialer, logger, time);
        }

        return Task.CompletedTask;
    }

    // Relayed connections last as long as the web server.
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await (_client?.DisposeAsync() ?? default);
        await (_server?.DisposeAsync() ?? default);
    }

    internal Task ServeAsync(ConnectionContext connection) =>
        (_server ?? throw AgentServices.NotStarted(this)).ServeAsync(connection);
}
