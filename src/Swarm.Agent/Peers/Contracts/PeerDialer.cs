using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>Opens mutual TLS connections to an agent's port.</summary>
internal static class PeerDialer
{
    private const int KeepAliveSeconds = 20;

    /// <summary>Connects with the given ALPN protocol and client certificate.</summary>
    internal static async Task<(Socket Socket, SslStream Stream)> OpenAsync(
        Uri address,
        SslApplicationProtocol protocol,
        SslStreamCertificateContext clientCertificate,
        ServerCertificateValidator validator,
        CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        SslStream? stream = null;
        try
        {
            TcpTuning.Apply(socket);
            KeepAlive(socket);
            await socket.ConnectAsync(new DnsEndPoint(address.IdnHost, address.Port), cancellationToken);
            stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = address.IdnHost,
                    ClientCertificateContext = clientCertificate,
                    RemoteCertificateValidationCallback = validator.Accepts,
                    ApplicationProtocols = [protocol],
                    AllowTlsResume = false,
                },
                cancellationToken);
            return (socket, stream);
        }
        catch
        {
            stream?.Dispose();
            socket.Dispose();
            throw;
        }
    }

    // Some connections idle for long, and NAT gateways drop silent ones.
    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
    }
}
