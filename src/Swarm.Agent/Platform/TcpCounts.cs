using System.Net.Sockets;

namespace Swarm.Agent.Platform;

/// <summary>The kernel's statistics of a TCP connection.</summary>
/// <param name="Sent">Data segments sent, including retransmissions.</param>
/// <param name="Resent">Segments retransmitted.</param>
/// <param name="AckedBytes">Bytes that the peer acknowledged.</param>
/// <param name="ReceivedBytes">Bytes received in order.</param>
internal readonly record struct TcpCounts(uint Sent, uint Resent, long AckedBytes, long ReceivedBytes)
{
    private const int Tcp = (int)ProtocolType.Tcp;

    // TCP_INFO, and offsets into struct tcp_info (linux/tcp.h), which is only ever extended at its end.
    private const int Info = 11;
    private const int TotalRetrans = 100;
    private const int BytesAcked = 120;
    private const int BytesReceived = 128;
    private const int MinRtt = 148;
    private const int DataSegsOut = 156;

    /// <summary>The shortest recent round trip.</summary>
    internal TimeSpan RoundTrip { get; init; }

    /// <summary>Reads the statistics; null if they are unavailable or the socket is closed.</summary>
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
            BitConverter.ToInt64(info[BytesReceived..]))
        {
            RoundTrip = TimeSpan.FromMicroseconds(Math.Max(0, BitConverter.ToInt32(info[MinRtt..]))),
        };
    }
}
