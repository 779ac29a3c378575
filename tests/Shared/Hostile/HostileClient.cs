using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Swarm.Protocol.V1;

namespace Swarm.Tests;

/// <summary>A raw client for an agent's port or socket that sends valid frames, truncated frames and garbage.</summary>
internal sealed class HostileClient : IDisposable
{
    private const int PrefixBytes = 5;
    private const int HugeBytes = 6 << 20;
    private const int MaxReasonLength = 80;

    private static readonly TimeSpan s_answerLimit = TimeSpan.FromSeconds(20);

    // Field 2 is a message or a digest. It claims a length of almost 2 GiB, and so does an unknown field in it.
    private static readonly byte[] s_falseLengths = Convert.FromHexString("000000000c12fdffffff077ab0ffffff07");

    // None of these methods stops or drains an agent when it gets an empty request.
    private static readonly string[] s_peerMethods =
        ["Hello", "Trust", "Enrol", "Renew", "Enter", "Blob", "Keep", "Logs", "NoSuchMethod"];

    private static readonly string[] s_controlMethods =
    [
        "Submit", "Plan", "Put", "ShowCampaign", "WatchCampaign", "ExplainActivity", "Fetch", "Locate", "RetryCampaign",
    ];

    private readonly HttpMessageInvoker _http;
    private readonly Uri _base;
    private readonly Random _random;
    private readonly HostileLink? _link;

    private HostileClient(SocketsHttpHandler handler, Uri address, HostileLink? link, Random random)
    {
        _http = new HttpMessageInvoker(handler);
        _base = address;
        _link = link;
        _random = random;
    }

    /// <summary>The count of each (shortened) response, including failures to respond.</summary>
    internal SortedDictionary<string, long> Responses { get; } = new(StringComparer.Ordinal);

    /// <summary>Creates a client for an agent's port, with or without a client certificate.</summary>
    internal static HostileClient OfPort(string endpoint, X509Certificate2Collection? certificates, Random random)
    {
        SslStreamCertificateContext? certificateContext = certificates is null
            ? null : SslStreamCertificateContext.Create(certificates[0], certificates, offline: true);
        SocketsHttpHandler handler = new()
        {
            SslOptions =
            {
                ClientCertificateContext = certificateContext,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            },
        };
        return new HostileClient(
            handler, new Uri($"https://{endpoint}"), new HostileLink(endpoint, certificateContext), random);
    }

    /// <summary>Creates a client for an agent's control socket.</summary>
    internal static HostileClient OfSocket(string path, Random random) => new(
        new SocketsHttpHandler
        {
            ConnectCallback = async (_, token) =>
            {
                Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), token);
                return new NetworkStream(socket, ownsSocket: true);
            },
        },
        new Uri("http://localhost"),
        null,
        random);

    /// <summary>Sends valid frames on the peer link.</summary>
    internal async Task LinkAsync(IEnumerable<PeerFrame> frames, CancellationToken ct) =>
        Record(await _link!.SendAsync(frames, ct));

    /// <summary>Sends a corrupt frame on the peer link, whose prefix is gRPC's without the flag byte.</summary>
    internal async Task SendCorruptFrameAsync(PeerFrame original, CancellationToken ct) =>
        Record(await _link!.SendCorruptAsync(Corrupt(original).AsSpan(1), ct));

    /// <summary>Sends a corrupt message to a random method of a service.</summary>
    internal Task SendCorruptRequestAsync(string service, IMessage original, CancellationToken ct)
    {
        string[] methods = service == "Control" ? s_controlMethods : s_peerMethods;
        return PostAsync($"/swarm.v1.{service}/{methods[_random.Next(methods.Length)]}", Corrupt(original), ct);
    }

    /// <summary>Connects and sends random bytes instead of a TLS handshake.</summary>
    internal static async Task SendNoiseAsync(string endpoint, Random random, CancellationToken ct)
    {
        byte[] noise = new byte[random.Next(1, 4096)];
        random.NextBytes(noise);
        if (random.Next(2) == 0)
        {
            // The start of a handshake record that announces more bytes than follow.
            Convert.FromHexString("16030100ff").AsSpan(0, Math.Min(5, noise.Length)).CopyTo(noise);
        }

        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPEndPoint.Parse(endpoint), ct);
        await socket.SendAsync(noise, ct);
    }

    public void Dispose()
    {
        _http.Dispose();
        _link?.Dispose();
    }

    private byte[] Corrupt(IMessage original)
    {
        byte[] whole = Framed(original.ToByteArray());
        switch (_random.Next(6))
        {
            case 0: return whole[.._random.Next(1, whole.Length)];
            case 1:
                whole[_random.Next(PrefixBytes, whole.Length)] ^= (byte)(1 << _random.Next(8));
                return whole;
            case 2:
                BinaryPrimitives.WriteUInt32BigEndian(whole.AsSpan(1), (uint)_random.Next(1 << 24, int.MaxValue));
                return whole;
            case 3: return s_falseLengths;
            case 4:
                byte[] noise = new byte[_random.Next(1, 2000)];
                _random.NextBytes(noise);
                return Framed(noise);
            default: return _random.Next(20) == 0 ? Framed(new byte[HugeBytes]) : [.. whole.Reverse()];
        }
    }

    private async Task PostAsync(string path, byte[] body, CancellationToken ct)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(ct);
        limit.CancelAfter(s_answerLimit);
        try
        {
            using HttpRequestMessage request = new(HttpMethod.Post, new Uri(_base, path))
            {
                Version = HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new ByteArrayContent(body),
            };
            request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/grpc");
            using HttpResponseMessage response = await _http.SendAsync(request, limit.Token);
            await response.Content.ReadAsByteArrayAsync(limit.Token);
            Record($"{HeaderOf(response, "grpc-status")} {HeaderOf(response, "grpc-message")}");
        }
        catch (HttpRequestException broken)
        {
            Record($"no answer: {broken.HttpRequestError}");
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            Record("no answer in time");
        }
    }

    private void Record(string answer)
    {
        string reason = Regex.Replace(answer, @"(?<=.)[0-9]+|""\S*|'.*?'|\\x\S*|%\S*", "*");
        reason = reason.Length > MaxReasonLength ? reason[..MaxReasonLength] : reason;
        lock (Responses)
        {
            Responses[reason] = Responses.GetValueOrDefault(reason) + 1;
        }
    }

    private static string HeaderOf(HttpResponseMessage response, string name) =>
        response.TrailingHeaders.TryGetValues(name, out IEnumerable<string>? values)
        || response.Headers.TryGetValues(name, out values) ? values.First() : $"{(int)response.StatusCode}";

    private static byte[] Framed(byte[] message)
    {
        byte[] framed = new byte[PrefixBytes + message.Length];
        BinaryPrimitives.WriteUInt32BigEndian(framed.AsSpan(1), (uint)message.Length);
        message.CopyTo(framed, PrefixBytes);
        return framed;
    }
}
