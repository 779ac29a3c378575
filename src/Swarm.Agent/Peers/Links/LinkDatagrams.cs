using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Links;

/// <summary>
/// The UDP side channel of a link, which avoids head-of-line blocking for small messages. The kernel drops datagrams
/// from other addresses, and the cipher drops forged and replayed ones.
/// </summary>
internal sealed class LinkDatagrams : IDisposable
{
    private const int MaxBytes = 1_200;

    private readonly Socket _socket;
    private readonly DatagramCipher _cipher;
    private readonly Lock _gate = new();
    private bool _isClosed;

    private LinkDatagrams(Socket socket, ReadOnlySpan<byte> key)
    {
        _socket = socket;
        _cipher = new DatagramCipher(key);
    }

    /// <summary>The local UDP port.</summary>
    internal int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    /// <summary>The highest sequence number sent or received.</summary>
    internal long Number => _cipher.Number;

    /// <summary>Opens one end.</summary>
    /// <param name="local">The link's local address; port 0 for any.</param>
    /// <param name="key">The shared key.</param>
    /// <returns>Null if no socket is available; the TCP link then carries everything.</returns>
    internal static LinkDatagrams? TryOpen(IPEndPoint local, ReadOnlySpan<byte> key)
    {
        IPAddress address = Plain(local.Address);
        Socket? socket = null;
        try
        {
            // The agent loop sends on this socket, so a full buffer must drop rather than block.
            socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };

            // All links to an agent share its port; each connected socket receives only from its own peer.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(address, local.Port));
            return new LinkDatagrams(socket, key);
        }
        catch (SocketException)
        {
            socket?.Dispose();
            return null;
        }
    }

    /// <summary>Sets the remote address.</summary>
    internal void Connect(IPAddress address, int port) => _socket.Connect(new IPEndPoint(Plain(address), port));

    /// <summary>Sends a frame, best effort, if it fits into a datagram.</summary>
    internal void Send(PeerFrame frame)
    {
        lock (_gate)
        {
            if (!_isClosed && frame.CalculateSize() + DatagramCipher.AddedBytes <= MaxBytes)
            {
                // An error refers to an earlier datagram or means that this one is lost; both are ignored.
                _socket.Send(_cipher.Seal(frame.ToByteArray()), SocketFlags.None, out SocketError _);
            }
        }
    }

    /// <summary>Receives frames until canceled. Yields null for an invalid datagram.</summary>
    /// <param name="filter">The lab's filter for incoming datagrams; null outside a lab.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    internal async IAsyncEnumerable<PeerFrame?> ReadAsync(
        DatagramFilter? filter, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IAsyncEnumerable<ReadOnlyMemory<byte>> sent = ReceiveAsync(cancellationToken);
        await foreach (ReadOnlyMemory<byte> datagram in filter?.Invoke(sent, cancellationToken) ?? sent)
        {
            yield return Open(datagram.Span);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _socket.Dispose();
            _cipher.Dispose();
        }
    }

    // Each buffer is valid until the next is requested.
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReceiveAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[MaxBytes];
        InlineReceiver receiver = new(_socket);
        while (!cancellationToken.IsCancellationRequested)
        {
            int sizeBytes;
            try
            {
                sizeBytes = await receiver.ReceiveAsync(buffer, cancellationToken);
            }
            catch (SocketException)
            {
                // The remote port was briefly closed.
                continue;
            }

            yield return buffer.AsMemory(0, sizeBytes);
        }
    }

    private PeerFrame? Open(ReadOnlySpan<byte> datagram)
    {
        try
        {
            return _cipher.Open(datagram) is { } message ? WireParser.Parse(PeerFrame.Parser, message) : null;
        }
        catch (FormatException)
        {
            // Authentic but malformed.
            return null;
        }
    }

    private static IPAddress Plain(IPAddress address) =>
        address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
