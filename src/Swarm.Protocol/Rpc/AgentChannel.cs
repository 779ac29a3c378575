using System.Net.Security;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;

namespace Swarm.Protocol.Rpc;

/// <summary>
/// A <see cref="GrpcChannel"/> to one agent, configured the same way for the SDK and for peers. Generated clients are
/// built on <see cref="Invoker"/>. It connects on first use, and again on the first call after a connection was lost.
/// </summary>
internal sealed class AgentChannel : IDisposable
{
    // The default of 64 KiB only grows where round trips are long; on a fast link it would throttle large transfers.
    private const int StreamWindowBytes = 4 << 20;

    private static readonly string s_release = typeof(AgentChannel).Assembly.GetName().Version!.ToString(2);

    private readonly GrpcChannel _channel;
    private readonly ClientCallInterceptor _interceptor;

    /// <summary>Creates the channel; nothing is sent yet.</summary>
    /// <param name="address"><c>unix:/path</c>, <c>https://host:port</c> or <c>http://host:port</c>.</param>
    /// <param name="options">Timeouts and certificates.</param>
    /// <exception cref="ArgumentException">The address has another scheme, or an unusable socket path.</exception>
    internal AgentChannel(Uri address, AgentChannelOptions options)
    {
        SocketsHttpHandler handler = new()
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectTimeout = options.ConnectTimeout,
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = StreamWindowBytes,
            PooledConnectionIdleTimeout = options.Lifetime,
            PooledConnectionLifetime = options.Lifetime,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            KeepAlivePingDelay = options.PingDelay,
            KeepAlivePingTimeout = options.PingTimeout,
        };
        Uri authority = new("http://localhost");
        if (address.Scheme == "unix")
        {
            UnixDomainSocketEndPoint socket = new(Uri.UnescapeDataString(address.AbsolutePath));
            handler.ConnectCallback = (_, cancellationToken) => ConnectAsync(socket, cancellationToken);
        }
        else if (address.Scheme is "https" or "http")
        {
            authority = new Uri(address.GetLeftPart(UriPartial.Authority));
            handler.ConnectCallback = options.Connect is { } connect ? (_, token) => connect(token) : null;
            handler.SslOptions = new SslClientAuthenticationOptions
            {
                ClientCertificateContext = options.Certificate,
                RemoteCertificateValidationCallback = options.ValidateServer,
                // A resumed session would skip the certificate checks of both sides.
                AllowTlsResume = false,
            };
            options.AdjustTls?.Invoke(handler.SslOptions);
        }
        else
        {
            throw new ArgumentException(
                $"{address} is not a gRPC address; write https://host:port or unix:/path.", nameof(address));
        }

        _channel = GrpcChannel.ForAddress(authority, new GrpcChannelOptions
        {
            // Given a bare handler, the channel manages connections itself and backs off for up to two minutes after
            // a failure, so a restarted agent would look unreachable. With an HttpClient every call tries to connect.
            HttpClient = new HttpClient(handler)
            {
                Timeout = Timeout.InfiniteTimeSpan,
                DefaultRequestHeaders = { { WireProtocol.VersionMetadata, s_release } },
            },
            DisposeHttpClient = true,
            MaxReceiveMessageSize = GuardedMethod.MaxMessageBytes,
            CompressionProviders = [],
        });
        _interceptor = new ClientCallInterceptor(address);
        Invoker = _channel.Intercept(_interceptor);
    }

    /// <summary>Makes calls; see <see cref="ClientCallInterceptor"/> for how they fail.</summary>
    internal CallInvoker Invoker { get; }

    /// <summary>The deadline of a call that starts now. Grpc.Net.Client measures it by the system clock.</summary>
    internal static DateTime DeadlineIn(TimeSpan timeout) => (TimeProvider.System.GetUtcNow() + timeout).UtcDateTime;

    /// <summary>Closes the connections and cancels the calls in flight.</summary>
    public void Dispose()
    {
        _interceptor.IsChannelDisposed = true;
        _channel.Dispose();
    }

    private static async ValueTask<Stream> ConnectAsync(
        UnixDomainSocketEndPoint endPoint, CancellationToken cancellationToken)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(endPoint, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
