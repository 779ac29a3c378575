using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Google.Protobuf;
using Swarm.Protocol.V1;

namespace Swarm.Tests;

/// <summary>
/// A raw peer link, opened with a member's certificate or without one. It stays open until the agent closes it.
/// </summary>
internal sealed class HostileLink(string endpoint, SslStreamCertificateContext? certificateContext) : IDisposable
{
    private const int PrefixBytes = 4;

    // Claims every protocol version, so that it is admitted whichever one is active.
    private static readonly EnterRequest s_greeting =
        new() { Version = "evil", Protocol = 4, MaxProtocol = int.MaxValue };

    private SslStream? _stream;

    /// <summary>Sends frames and waits until the last is acknowledged.</summary>
    /// <returns>The agent's response.</returns>
    internal async Task<string> SendAsync(IEnumerable<PeerFrame> frames, CancellationToken ct)
    {
        PeerFrame[] all = [.. frames];
        all[^1].Asks = true;
        return await ExchangeAsync([.. all.SelectMany(Framed)], isLast: false, ct);
    }

    /// <summary>
    /// Sends arbitrary bytes and a frame that requests a reply, then half-closes, because the bytes may announce a
    /// frame that never arrives.
    /// </summary>
    /// <returns>The agent's response.</returns>
    internal Task<string> SendCorruptAsync(ReadOnlySpan<byte> bytes, CancellationToken ct) =>
        ExchangeAsync([.. bytes, .. Framed(new PeerFrame { Asks = true })], isLast: true, ct);

    public void Dispose() => _stream?.Dispose();

    private async Task<string> ExchangeAsync(byte[] bytes, bool isLast, CancellationToken ct)
    {
        try
        {
            if (_stream is null)
            {
                _stream = await ConnectAsync(ct);
                await RequestAsync(Framed(s_greeting), isLast: false, ct);
            }

            await RequestAsync(bytes, isLast, ct);
            Close(isLast);
            return "link: read";
        }
        catch (Exception broken) when (broken is IOException or SocketException or AuthenticationException)
        {
            Close(true);
            return $"link: {broken.Message}";
        }
    }

    private void Close(bool isOver)
    {
        if (isOver)
        {
            Dispose();
            _stream = null;
        }
    }

    private async Task<SslStream> ConnectAsync(CancellationToken ct)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPEndPoint.Parse(endpoint), ct);
        SslStream stream = new(new NetworkStream(socket, ownsSocket: true));
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = endpoint,
                ApplicationProtocols = [new SslApplicationProtocol("swarm-link")],
                ClientCertificateContext = certificateContext,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            },
            ct);
        return stream;
    }

    private async Task RequestAsync(byte[] bytes, bool isLast, CancellationToken ct)
    {
        await _stream!.WriteAsync(bytes, ct);
        if (isLast)
        {
            await _stream.ShutdownAsync();
        }

        byte[] prefix = new byte[PrefixBytes];
        await _stream.ReadExactlyAsync(prefix, ct);
        byte[] message = new byte[BinaryPrimitives.ReadInt32BigEndian(prefix)];
        await _stream.ReadExactlyAsync(message, ct);
        if (LinkReply.Parser.ParseFrom(message).Refusal is { } refusal)
        {
            throw new IOException(refusal.Sentence);
        }
    }

    private static byte[] Framed(IMessage message)
    {
        byte[] framed = new byte[PrefixBytes + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(framed, framed.Length - PrefixBytes);
        message.WriteTo(framed.AsSpan(PrefixBytes));
        return framed;
    }
}
