using System.Net;
using System.Net.Sockets;
using Grpc.Net.Client;
using Swarm.Agent.Security.Workers;

namespace Swarm.Agent.Workers.Node;

/// <summary>Opens a worker's one connection.</summary>
internal static class AgentDialer
{
    private const int MaxMessageBytes = 32 << 20;

    /// <exception cref="FormatException">It is no <c>host:port</c>.</exception>
    internal static DnsEndPoint Parse(string address) =>
        Uri.TryCreate($"tcp://{address}", UriKind.Absolute, out Uri? uri) && uri is { Port: > 0, PathAndQuery: "/" }
            ? new DnsEndPoint(uri.IdnHost, uri.Port)
            : throw new FormatException("The agent's address must be HOST:PORT, such as login1:7411.");

    // With a bare handler, the channel would manage connections and back off by itself.
    internal static GrpcChannel Open(DnsEndPoint agent, WorkerToken token) => GrpcChannel.ForAddress(
        $"https://{WorkerToken.ServerName}",
        new GrpcChannelOptions
        {
            HttpClient = new HttpClient(new SocketsHttpHandler
            {
                UseProxy = false,
                UseCookies = false,
                AllowAutoRedirect = false,
                EnableMultipleHttp2Connections = true,
                InitialHttp2StreamWindowSize = 1 << 20,
                SslOptions = token.ClientOptions(),
                ConnectCallback = (_, cancellationToken) => ConnectAsync(agent, cancellationToken),
            })
            {
                Timeout = Timeout.InfiniteTimeSpan,
            },
            DisposeHttpClient = true,
            MaxReceiveMessageSize = MaxMessageBytes,
            CompressionProviders = [],
        });

    private static async ValueTask<Stream> ConnectAsync(DnsEndPoint agent, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(agent, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
