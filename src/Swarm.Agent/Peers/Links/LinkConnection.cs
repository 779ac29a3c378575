using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Google.Protobuf;
using Grpc.Core;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Links;

/// <summary>
/// The client end of a peer link. Failures are reported as <see cref="RpcException"/>, so that one place translates
/// them.
/// </summary>
internal sealed class LinkConnection : IAsyncDisposable
{
    private readonly Socket? _socket;
    private readonly SslStream _stream;
    private readonly PipeWriter _writer;
    private readonly PipeReader _reader;

    private LinkDatagrams? _datagrams;
    private long _lastAcknowledged;

    private LinkConnection(PathStream path, SslStream stream, CertificateVerdict? peer)
    {
        Path = path;
        _socket = path.IsProxied ? null : path.Socket;
        _stream = stream;
        Peer = peer;
        _writer = PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));
        _reader = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));
    }

    /// <summary>The server's validated certificate; null if it was not validated.</summary>
    internal CertificateVerdict? Peer { get; }

    /// <summary>The connection below TLS.</summary>
    internal PathStream Path { get; }

    /// <summary>Whether datagrams were negotiated.</summary>
    internal bool HasDatagrams => _datagrams is not null;

    /// <summary>The TCP statistics of the path; null if no single socket spans it.</summary>
    internal TcpCounts? Counts => _socket is null ? null : TcpCounts.Of(_socket);

    /// <summary>Runs mutual TLS on a connection, which it takes over.</summary>
    /// <exception cref="RpcException">The peer is unreachable, or is not the expected agent.</exception>
    internal static async Task<LinkConnection> OpenAsync(
        PathStream path, string host, SslStreamCertificateContext own, ServerCertificateValidator validator,
        CancellationToken cancellationToken)
    {
        try
        {
            SslStream stream =
                await PeerDialer.SecureAsync(path, host, TlsMiddleware.Link, own, validator, cancellationToken);
            return new LinkConnection(path, stream, validator.Result);
        }
        catch (Exception error) when (IsNetworkError(error))
        {
            throw Explain(error);
        }
    }

    /// <summary>Performs the link handshake and negotiates datagrams.</summary>
    /// <exception cref="RpcException">The peer refuses, or the connection is lost.</exception>
    internal async Task<EnterReply> EnterAsync(EnterRequest greeting, CancellationToken cancellationToken)
    {
        byte[] key = RandomBytes.New(DatagramCipher.KeyBytes);
        greeting.CallsBack = Path.Way.Kind == PathKind.Direct;
        LinkDatagrams? datagrams = greeting.CallsBack && _socket is { LocalEndPoint: IPEndPoint local }
            ? LinkDatagrams.TryOpen(new IPEndPoint(local.Address, 0), key) : null;
        _datagrams = datagrams;
        greeting.DatagramPort = datagrams?.Port ?? 0;
        greeting.DatagramKey = UnsafeByteOperations.UnsafeWrap(datagrams is null ? [] : key);
        await WriteAsync(greeting, cancellationToken);
        LinkReply reply = await ReadAsync(cancellationToken);
        if (reply.DatagramPort is > 0 and <= IPEndPoint.MaxPort)
        {
            datagrams?.Connect(((IPEndPoint)_socket!.RemoteEndPoint!).Address, reply.DatagramPort);
        }
        else
        {
            datagrams?.Dispose();
        }

        return reply.Entered ?? new EnterReply();
    }

    /// <summary>Sends a small frame as a datagram, bypassing the TCP stream.</summary>
    internal void SendDatagram(PeerFrame frame) => _datagrams?.Send(frame);

    /// <summary>Whether a reply shows that the peer has received a new datagram.</summary>
    internal bool IsNewDatagramAcknowledged(LinkReply answer)
    {
        bool isNew = answer.Heard > _lastAcknowledged;
        _lastAcknowledged = answer.Heard;
        return isNew;
    }

    /// <summary>Writes a message.</summary>
    /// <exception cref="RpcException">The connection is lost.</exception>
    internal async ValueTask WriteAsync(IMessage message, CancellationToken cancellationToken)
    {
        try
        {
            await LinkFraming.WriteAsync(_writer, message, cancellationToken);
        }
        catch (Exception error) when (IsNetworkError(error))
        {
            throw Explain(error);
        }
    }

    /// <summary>Reads the next reply.</summary>
    /// <exception cref="RpcException">The peer refuses, or the connection is lost.</exception>
    internal async ValueTask<LinkReply> ReadAsync(CancellationToken cancellationToken)
    {
        LinkReply? reply;
        try
        {
            reply = await LinkFraming.ReadAsync(_reader, LinkReply.Parser, LinkFraming.MaxBytes, cancellationToken);
        }
        catch (FormatException malformed)
        {
            throw new RpcException(new Status(StatusCode.Internal, malformed.Message, malformed));
        }
        catch (Exception error) when (IsNetworkError(error))
        {
            throw Explain(error);
        }

        return reply is null
            ? throw new RpcException(new Status(StatusCode.Unavailable, "it has closed the link"))
            : reply.Refusal is { } refusal ? throw PeerErrors.Read(refusal)
            : reply;
    }

    public ValueTask DisposeAsync()
    {
        _datagrams?.Dispose();
        return _stream.DisposeAsync();
    }

    private static bool IsNetworkError(Exception error) =>
        error is SocketException or IOException or AuthenticationException;

    private static RpcException Explain(Exception error) =>
        new(new Status(StatusCode.Unavailable, error.Message, error));
}
