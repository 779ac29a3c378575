using System.Net.Security;
using System.Net.Sockets;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>Opens mutual TLS connections to an agent's port.</summary>
internal static class PeerDialer
{
    private const int KeepAliveSeconds = 20;

    /// <summary>Opens a TCP connection.</summary>
    internal static async Task<(Socket Socket, bool IsProxied)> ConnectAsync(
        TcpDialer dialer, Uri address, CancellationToken cancellationToken)
    {
        (Socket socket, bool isProxied) = await dialer.ConnectAsync(address.IdnHost, address.Port, cancellationToken);
        Tune(socket);
        return (socket, isProxied);
    }

    /// <summary>Runs mutual TLS on a connection, which it takes over.</summary>
    internal static async Task<SslStream> SecureAsync(
        Stream connection,
        string host,
        SslApplicationProtocol protocol,
        SslStreamCertificateContext clientCertificate,
        ServerCertificateValidator validator,
        CancellationToken cancellationToken)
    {
        SslStream stream = new(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = host,
                    ClientCertificateContext = clientCertificate,
                    RemoteCertificateValidationCallback = validator.Accepts,
                    ApplicationProtocols = [protocol],
                    AllowTlsResume = false,
                    CertificateChainPolicy = OfflineChain.NewPolicy(),
                },
                cancellationToken);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sets a socket's options. Some connections idle for long, and NAT gateways drop silent ones.</summary>
    internal static void Tune(Socket socket)
    {
        TcpTuning.Apply(socket);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
    }
}
