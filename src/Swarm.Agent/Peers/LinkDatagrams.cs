using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Agent.Identity;
using Swarm.Protocol;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers;

/// <summary>
/// Small messages beside a link: each travels by itself, so that what is lost holds up nothing. The system drops what
/// comes from another address than the link's, and the seal what is forged or said again.
/// </summary>
internal sealed class LinkDatagrams : IDisposable
{
    private const int MaxBytes = 1_200;

    private readonly Socket _socket;
    private readonly DatagramSeal _seal;
    private readonly Lock _gate = new();
    private bool _isClosed;

    private LinkDatagrams(Socket socket, ReadOnlySpan<byte> key)
    {
        _socket = socket;
        _seal = new DatagramSeal(key);
    }

    /// <summary>The port they come from and go to.</summary>
    internal int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    /// <summary>What they go through before they are heard; null where it is the network alone.</summary>
    internal DatagramWay? Way { get; set; }

    /// <summary>The number of the newest that was sent or heard.</summary>
    internal long Number => _seal.Number;

    /// <summary>Opens one end.</summary>
    /// <param name="local">The link's own address; port 0 for any.</param>
    /// <param name="key">The key that both ends know.</param>
    /// <returns>Null where the system gives none: the link carries everything then.</returns>
    internal static LinkDatagrams? TryOpen(IPEndPoint local, ReadOnlySpan<byte> key)
    {
        IPAddress address = Plain(local.Address);
        Socket? socket = null;
        try
        {
            // The loop sends: what the system has no room for is lost rather than waited for.
            socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };

            // All links to an agent share its port; each end hears its own peer alone.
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

    /// <summary>Says where the other end is.</summary>
    internal void Connect(IPAddress address, int port) => _socket.Connect(new IPEndPoint(Plain(address), port));

    /// <summary>Sends what fits into a datagram; nobody knows whether it arrives.</summary>
    internal void Send(PeerFrame frame)
    {
        lock (_gate)
        {
            if (!_isClosed && frame.CalculateSize() + DatagramSeal.AddedBytes <= MaxBytes)
            {
                // What the system says against it is about an earlier one, or means that this one is lost.
                _socket.Send(_seal.Seal(frame.ToByteArray()), SocketFlags.None, out SocketError _);
            }
        }
    }

    /// <summary>What comes, until it is canceled; null for what is no word of the peer.</summary>
    internal async IAsyncEnumerable<PeerFrame?> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IAsyncEnumerable<ReadOnlyMemory<byte>> sent = ReceiveAsync(cancellationToken);
        await foreach (ReadOnlyMemory<byte> datagram in Way?.Invoke(sent, cancellationToken) ?? sent)
        {
            yield return Open(datagram.Span);
        }
    }

    /// <summary>Closes this end.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _socket.Dispose();
            _seal.Dispose();
        }
    }

    // Each is there until the next is asked for.
    private async IAsyncEnumerable<ReadOnlyMemory<byte>> ReceiveAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[MaxBytes];
        while (!cancellationToken.IsCancellationRequested)
        {
            int sizeBytes;
            try
            {
                sizeBytes = await _socket.ReceiveAsync(buffer, cancellationToken);
            }
            catch (SocketException)
            {
                // Nobody listened at the other end for a moment.
                continue;
            }

            yield return buffer.AsMemory(0, sizeBytes);
        }
    }

    private PeerFrame? Open(ReadOnlySpan<byte> datagram)
    {
        try
        {
            return _seal.Open(datagram) is { } message ? WireParser.Parse(PeerFrame.Parser, message) : null;
        }
        catch (FormatException)
        {
            // It is the peer's, and cannot be read.
            return null;
        }
    }

    private static IPAddress Plain(IPAddress address) =>
        address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
