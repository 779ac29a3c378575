using System.Buffers.Binary;

namespace Swarm.Testbed;

/// <summary>Tells the frames that a stateful firewall drops from the replies that it lets in. It knows IPv4.</summary>
internal sealed class ConnectionTracker
{
    private const int EthernetBytes = 14;
    private const int MinHeaderBytes = 20;
    private const byte Tcp = 6;
    private const byte Syn = 0x02;
    private const byte Ack = 0x10;

    private readonly HashSet<(int From, int To, int Port)> _dialed = [];

    /// <summary>Whether a frame is IP traffic outside the receiver's own connections. It must see each frame.</summary>
    internal bool IsUnsolicited(int from, int to, ReadOnlySpan<byte> frame)
    {
        if (frame.Length < EthernetBytes + MinHeaderBytes || frame[12..EthernetBytes] is not [0x08, 0x00])
        {
            return false;
        }

        ReadOnlySpan<byte> packet = frame[EthernetBytes..];
        ReadOnlySpan<byte> segment = packet[Math.Min(packet.Length, 4 * (packet[0] & 0x0f))..];
        if (packet[9] != Tcp || segment.Length < MinHeaderBytes)
        {
            return true;
        }

        (int, int, int) target = (from, to, BinaryPrimitives.ReadUInt16BigEndian(segment[2..]));
        if ((segment[13] & (Syn | Ack)) == Syn)
        {
            _dialed.Add(target);
        }

        return _dialed.Contains(target);
    }
}
