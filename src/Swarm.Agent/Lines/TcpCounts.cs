using System.Net.Sockets;

namespace Swarm.Agent.Lines;

/// <summary>What the system has counted of a connection since it was opened.</summary>
/// <param name="Sent">Segments with data that went out, those sent again included.</param>
/// <param name="Resent">Segments that were sent again.</param>
/// <param name="AckedBytes">What the other end has confirmed.</param>
/// <param name="ReceivedBytes">What has come in, up to the first gap.</param>
internal readonly record struct TcpCounts(uint Sent, uint Resent, long AckedBytes, long ReceivedBytes)
{
    private const int Tcp = (int)ProtocolType.Tcp;

    // TCP_INFO, and places in struct tcp_info of linux/tcp.h, which only grows at its end.
    private const int Info = 11;
    private const int TotalRetrans = 100;
    private const int BytesAcked = 120;
    private const int BytesReceived = 128;
    private const int DataSegsOut = 156;

    /// <summary>Asks the system; null where it does not tell, and of a connection that is closed.</summary>
    internal static TcpCounts? Of(Socket socket)
    {
        Span<byte> info = stackalloc byte[DataSegsOut + sizeof(uint)];
        try
        {
            if (!OperatingSystem.IsLinux() || socket.GetRawSocketOption(Tcp, Info, info) < info.Length)
            {
                return null;
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return null;
        }

        return new TcpCounts(
            BitConverter.ToUInt32(info[DataSegsOut..]),
            BitConverter.ToUInt32(info[TotalRetrans..]),
            BitConverter.ToInt64(info[BytesAcked..]),
            BitConverter.ToInt64(info[BytesReceived..]));
    }
}
