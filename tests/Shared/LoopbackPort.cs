using System.Net;
using System.Net.Sockets;

namespace Swarm.Tests;

/// <summary>Ports for servers that cannot choose their own.</summary>
internal static class LoopbackPort
{
    /// <summary>
    /// Returns a free port. A closed connection lingers on it in TIME_WAIT, so for a minute the kernel does not assign
    /// it as an ephemeral port.
    /// </summary>
    internal static int Reserve()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        IPEndPoint address = (IPEndPoint)listener.LocalEndpoint;
        using TcpClient caller = new(AddressFamily.InterNetwork);
        caller.Connect(address);
        using Socket called = listener.AcceptSocket();

        // The side that closes first enters TIME_WAIT.
        called.Shutdown(SocketShutdown.Both);
        return address.Port;
    }

    /// <summary>Returns distinct free ports.</summary>
    internal static int[] Reserve(int count) => [.. Enumerable.Range(0, count).Select(_ => Reserve())];
}
