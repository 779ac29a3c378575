using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Swarm.Agent.Platform;

/// <summary>
/// Keeps other agents of this host from choosing a port while it is not bound. The claim is an abstract socket, which
/// is unique in the network namespace and goes with its process.
/// </summary>
public static class PortClaim
{
    private static readonly ConcurrentBag<Socket> s_claims = [];

    /// <summary>Claims a port until this process ends; false if it is claimed already.</summary>
    public static bool TryTake(int port)
    {
        if (Open(port) is not { } claim)
        {
            return false;
        }

        s_claims.Add(claim);
        return true;
    }

    private static Socket? Open(int port)
    {
        Socket claim = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            claim.Bind(new UnixDomainSocketEndPoint($"\0swarm-port-{port}"));
        }
        catch (SocketException refused) when (refused.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            claim.Dispose();
            return null;
        }
        catch (SocketException)
        {
            // A host that forbids abstract sockets has no claims.
        }

        return claim;
    }
}
