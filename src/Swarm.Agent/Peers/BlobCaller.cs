using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Grpc.Core;
using Swarm.Protocol;

namespace Swarm.Agent.Peers;

/// <summary>
/// Asks an agent for content. It comes as plain HTTP/1.1 over connections of its own, which costs half the processor
/// time of messages over HTTP/2. What goes wrong is told as for calls, so that it is explained in one place.
/// </summary>
internal sealed class BlobCaller : IDisposable
{
    private const int MaxRefusalBytes = 1024;

    // Connections show the certificate of the time when they were opened, and ours is renewed long before it runs out.
    private static readonly TimeSpan s_connectionLife = TimeSpan.FromMinutes(5);

    private readonly Uri _address;
    private readonly HttpMessageInvoker _http;

    /// <summary>Makes ready to ask; nothing is connected yet.</summary>
    /// <param name="address">Where the agent is reached.</param>
    /// <param name="connectLimit">How long connecting may take.</param>
    /// <param name="connect">Opens a connection on which both have shown who they are.</param>
    internal BlobCaller(Uri address, TimeSpan connectLimit, Func<CancellationToken, ValueTask<Stream>> connect)
    {
        // What is given out here is secured already: the client is not to do it again.
        _address = new UriBuilder(address) { Scheme = Uri.UriSchemeHttp }.Uri;
        _http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectTimeout = connectLimit,
            ConnectCallback = (_, cancellationToken) => connect(cancellationToken),
            PooledConnectionLifetime = s_connectionLife,
        });
    }

    /// <summary>Opens a part of content.</summary>
    /// <param name="digest">Which content.</param>
    /// <param name="offsetBytes">How much is left out at its beginning.</param>
    /// <param name="lengthBytes">How much is wanted from there on; 0 for all that follows.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="RpcException">The agent does not answer, refuses, or has it no longer.</exception>
    internal async Task<Stream> OpenAsync(
        Digest digest, long offsetBytes, long lengthBytes, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(_address, BlobService.PathOf(digest)));
        request.Headers.Range =
            new RangeHeaderValue(offsetBytes, lengthBytes > 0 ? offsetBytes + lengthBytes - 1 : null);
        HttpResponseMessage response;
        try
        {
            response = await _http.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException broken)
        {
            string reason = broken.GetBaseException().Message;
            throw new RpcException(new Status(StatusCode.Unavailable, reason, broken));
        }

        Stream content = await response.Content.ReadAsStreamAsync(cancellationToken);
        if (response.IsSuccessStatusCode)
        {
            return new BlobStream(response, content);
        }

        using (response)
        {
            return response.Content.Headers.ContentRange?.Length == offsetBytes
                ? Stream.Null : throw await RefusalAsync(response, content, cancellationToken);
        }
    }

    /// <summary>Closes its connections.</summary>
    public void Dispose() => _http.Dispose();

    private static async Task<RpcException> RefusalAsync(
        HttpResponseMessage response, Stream content, CancellationToken cancellationToken)
    {
        byte[] said = new byte[MaxRefusalBytes];
        int count = await content.ReadAtLeastAsync(said, said.Length, throwOnEndOfStream: false, cancellationToken);
        Metadata trailers = [];
        if (response.Headers.TryGetValues(WireProtocol.CodeTrailer, out IEnumerable<string>? codes))
        {
            trailers.Add(WireProtocol.CodeTrailer, codes.First());
        }

        StatusCode status = response.StatusCode == HttpStatusCode.Unauthorized
            ? StatusCode.Unauthenticated : StatusCode.Internal;
        return new RpcException(new Status(status, Encoding.UTF8.GetString(said, 0, count)), trailers);
    }
}
