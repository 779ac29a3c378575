using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Swarm.Agent.Identity;
using Swarm.Agent.Lines;

namespace Swarm.Agent.Peers;

/// <summary>Connects to an agent's port; both sides show their certificates.</summary>
internal static class PeerDial
{
    private const int KeepAliveSeconds = 20;

    /// <summary>Connects.</summary>
    /// <param name="address">Where to.</param>
    /// <param name="use">What the connection is for.</param>
    /// <param name="own">What is shown.</param>
    /// <param name="check">Judges who answers.</param>
    /// <param name="cancellationToken">Gives it up.</param>
    internal static async Task<(Socket Socket, SslStream Stream)> OpenAsync(
        Uri address,
        SslApplicationProtocol use,
        SslStreamCertificateContext own,
        ServerCheck check,
        CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        SslStream? stream = null;
        try
        {
            SteadySocket.Use(socket);
            KeepAlive(socket);
            await socket.ConnectAsync(new DnsEndPoint(address.IdnHost, address.Port), cancellationToken);
            stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = address.IdnHost,
                    ClientCertificateContext = own,
                    RemoteCertificateValidationCallback = check.Accepts,
                    ApplicationProtocols = [use],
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

    // Some wait long for something to carry; a gateway on the way forgets those that are silent.
    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
    }
}
