using System.Net;
using System.Net.Security;

namespace Swarm.Grpc.Client;

/// <summary>Configures the BCL's HTTP client as a gRPC transport.</summary>
internal static class Transport
{
    // The HTTP/2 flow-control window. The default of 64 KiB grows only where round trips are long; on a fast link it
    // would throttle large transfers.
    private const int StreamWindowBytes = 4 << 20;

    /// <summary>Creates the HTTP handler for an address.</summary>
    /// <exception cref="ArgumentException">The address is not http, https or unix.</exception>
    internal static SocketsHttpHandler Create(Uri address, GrpcChannelOptions options)
    {
        SocketsHttpHandler http = new()
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectTimeout = options.ConnectTimeout,
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = StreamWindowBytes,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            KeepAlivePingDelay = options.KeepAlivePingDelay ?? Timeout.InfiniteTimeSpan,
            KeepAlivePingTimeout = options.KeepAlivePingTimeout,
        };
        switch (address.Scheme)
        {
            case "http":
                break;
            case "https":
                http.SslOptions = Tls(options);
                break;
            case UnixSocketConnector.Scheme:
                http.ConnectCallback = new UnixSocketConnector(address).ConnectAsync;
                break;
            default:
                throw new ArgumentException(
                    $"{address} is not a gRPC address; write http://host:port, https://host:port or unix:/path.",
                    nameof(address));
        }

        return http;
    }

    private static SslClientAuthenticationOptions Tls(GrpcChannelOptions options)
    {
        SslClientAuthenticationOptions tls = new()
        {
            RemoteCertificateValidationCallback = options.ServerCertificateValidation,
        };
        if (options.ClientCertificateContext is { } context)
        {
            tls.ClientCertificateContext = context;
        }
        else if (options.ClientCertificate is { } certificate)
        {
            // Offline, so that presenting a certificate does not fetch its issuers from the network.
            tls.ClientCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true);
        }

        // A resumed session would skip the certificate checks.
        tls.AllowTlsResume = tls.ClientCertificateContext is null;

        return tls;
    }
}
