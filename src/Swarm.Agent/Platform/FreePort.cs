using System.Net;
using System.Net.Sockets;

namespace Swarm.Agent.Platform;

/// <summary>
/// Finds a port to reuse across restarts. It is below the ephemeral range, so no outgoing connection can take
/// it while the broker is down.
/// </summary>
internal static class FreePort
{
    private const int First = 20_000;
    private const int Last = 31_999;
    private const int MaxTries = 100;

    /// <summary>Claims a port that is free now at all addresses of this host, until this process ends.</summary>
    /// <exception cref="SwarmException">A hundred ports were all in use.</exception>
    internal static int Find()
    {
        for (int i = 0; i < MaxTries; i++)
        {
            int port = Random.Shared.Next(First, Last + 1);
            if (IsFree(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, port) && PortClaim.TryTake(port))
            {
                return port;
            }
        }

        throw new SwarmException(ErrorCode.BrokerUnavailable, $"no free port was found between {First} and {Last}");
    }

    /// <summary>Whether a port can be bound.</summary>
    internal static bool IsFree(IPAddress address, int port)
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(address, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
