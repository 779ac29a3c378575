using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Swarm.Cli;

/// <summary>The process at the other end of a Unix socket, according to the kernel.</summary>
internal sealed partial record SocketPeer(int ProcessId, int UserId)
{
    // SOL_SOCKET and SO_PEERCRED, which returns the peer's pid, uid and gid.
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    /// <summary>Whether it runs as the same user as this process.</summary>
    internal bool IsSameUser => UserId == OwnUserId();

    internal static SocketPeer Of(Socket connected)
    {
        int[] credentials = new int[3];
        connected.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(credentials.AsSpan()));
        return new SocketPeer(credentials[0], credentials[1]);
    }

    /// <summary>The process that listens at a path; null if there is none.</summary>
    internal static SocketPeer? OfListener(string path)
    {
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return Of(socket);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial int OwnUserId();
}
