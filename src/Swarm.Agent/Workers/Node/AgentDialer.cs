using System.Net.Sockets;
using Grpc.Net.Client;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Workers;
using Swarm.Protocol.Rpc;

namespace Swarm.Agent.Workers.Node;

/// <summary>Opens a worker's connections. A channel connects on its first call.</summary>
/// <exception cref="FormatException">The address is no <c>host:port</c>.</exception>
internal sealed class AgentDialer(string address, WorkerToken token, TcpDialer dialer)
{
    private const int MaxMessageBytes = 32 << 20;

    private readonly HostPort _agent = HostPort.Parse(address, "The agent's address");

    /// <summary>The channel of a session, which has heartbeats.</summary>
    internal GrpcChannel Open() => Open(Timeout.InfiniteTimeSpan, null);

    /// <summary>A channel for files, so that they cannot delay those heartbeats. Pings keep it open.</summary>
    /// <param name="lost">Is completed when its connection has ended.</param>
    internal GrpcChannel OpenForFiles(TaskCompletionSource lost) => Open(AgentChannelOptions.Bulk.PingDelay, lost);

    // With a bare handler, the channel would manage connections and back off by itself.
    private GrpcChannel Open(TimeSpan pingDelay, TaskCompletionSource? lost) => GrpcChannel.ForAddress(
        $"https://{WorkerToken.ServerName}",
        new GrpcChannelOptions
        {
            HttpClient = new HttpClient(new SocketsHttpHandler
            {
                UseProxy = false,
                UseCookies = false,
                AllowAutoRedirect = false,
                EnableMultipleHttp2Connections = true,

                // It grows with the path's bandwidth-delay product, up to 16 MiB.
                InitialHttp2StreamWindowSize = 1 << 20,
                PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
                KeepAlivePingDelay = pingDelay,
                KeepAlivePingTimeout = AgentChannelOptions.Bulk.PingTimeout,
                SslOptions = token.ClientOptions(),
                ConnectCallback = (_, cancellationToken) => ConnectAsync(lost, cancellationToken),
            })
            {
                Timeout = Timeout.InfiniteTimeSpan,
            },
            DisposeHttpClient = true,
            MaxReceiveMessageSize = MaxMessageBytes,
            CompressionProviders = [],
        });

    private async ValueTask<Stream> ConnectAsync(TaskCompletionSource? lost, CancellationToken cancellationToken) =>
        new WatchedStream((await dialer.ConnectAsync(_agent.Host, _agent.Port, cancellationToken)).Socket, lost);

    private sealed class WatchedStream(Socket socket, TaskCompletionSource? closed)
        : NetworkStream(socket, ownsSocket: true)
    {
        protected override void Dispose(bool disposing)
        {
            closed?.TrySetResult();
            base.Dispose(disposing);
        }
    }
}
