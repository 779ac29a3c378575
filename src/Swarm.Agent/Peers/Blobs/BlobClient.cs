using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Grpc.Core;
using Swarm.Agent.Peers.Routing;
using Swarm.Protocol;

namespace Swarm.Agent.Peers.Blobs;

/// <summary>
/// Downloads blobs from an agent over dedicated HTTP/1.1 connections, at half the CPU cost of messages over HTTP/2.
/// Failures are reported as <see cref="RpcException"/>, so that one place translates them.
/// </summary>
internal sealed class BlobClient : IDisposable
{
    private const int MaxRefusalBytes = 1024;

    // A connection keeps the certificate it was opened with; renewal happens well over this long before expiry.
    private static readonly TimeSpan s_connectionLifetime = TimeSpan.FromMinutes(5);

    private readonly Uri _address;
    private readonly HttpMessageInvoker _http;

    /// <summary>
    /// Creates a client without connecting. <paramref name="connect"/> opens a mutually authenticated connection.
    /// </summary>
    internal BlobClient(Uri address, TimeSpan connectTimeout, Func<CancellationToken, ValueTask<Stream>> connect)
    {
        // The stream is already encrypted, so HttpClient must not add TLS.
        _address = new UriBuilder(address) { Scheme = Uri.UriSchemeHttp }.Uri;
        _http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectTimeout = connectTimeout,
            ConnectCallback = (_, cancellationToken) => connect(cancellationToken),
            PooledConnectionLifetime = s_connectionLifetime,
        });
    }

    /// <summary>Opens a byte range of a blob. A <paramref name="lengthBytes"/> of 0 reads to the end.</summary>
    /// <exception cref="RpcException">The agent is unreachable, refuses, or no longer has the blob.</exception>
    internal async Task<Stream> OpenAsync(
        Digest digest, long offsetBytes, long lengthBytes, PeerRoute? route, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(_address, BlobService.PathOf(digest)));
        request.Headers.Range =
            new RangeHeaderValue(offsetBytes, lengthBytes > 0 ? offsetBytes + lengthBytes - 1 : null);
        HttpResponseMessage response;
        try
        {
            response = await _http.SendAsync(request, cancellationToken);
        }
        catch (Exception error) when (error is HttpRequestException
            || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The handler reports its connect timeout as a cancellation.
            string reason = error is OperationCanceledException ? "no answer" : error.GetBaseException().Message;
            throw new RpcException(new Status(StatusCode.Unavailable, reason, error));
        }

        Stream content = await response.Content.ReadAsStreamAsync(cancellationToken);
        if (response.IsSuccessStatusCode)
        {
            return new BlobStream(response, content, route);
        }

        using (response)
        {
            return response.Content.Headers.ContentRange?.Length == offsetBytes
                ? Stream.Null : throw await RefusalAsync(response, content, cancellationToken);
        }
    }

    public void Dispose() => _http.Dispose();

    private static async Task<RpcException> RefusalAsync(
        HttpResponseMessage response, Stream content, CancellationToken cancellationToken)
    {
        byte[] body = new byte[MaxRefusalBytes];
        int count = await content.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, cancellationToken);
        Metadata trailers = [];
        if (response.Headers.TryGetValues(WireProtocol.CodeTrailer, out IEnumerable<string>? codes))
        {
            trailers.Add(WireProtocol.CodeTrailer, codes.First());
        }

        StatusCode status = response.StatusCode == HttpStatusCode.Unauthorized
            ? StatusCode.Unauthenticated : StatusCode.Internal;
        return new RpcException(new Status(status, Encoding.UTF8.GetString(body, 0, count)), trailers);
    }
}
