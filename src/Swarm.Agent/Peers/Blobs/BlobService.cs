using System.Globalization;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Rpc;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol;

namespace Swarm.Agent.Peers.Blobs;

/// <summary>
/// Serves blobs to other agents by HTTP GET, with range support. Bytes are read from disk directly into the TLS buffer.
/// </summary>
internal sealed class BlobService(PeerHandlers serving, CallerAuthenticator callers)
{
    private const string Folder = "/content/";
    private const int ChunkBytes = 256 * 1024;

    /// <summary>The URL path of a blob.</summary>
    internal static string PathOf(Digest digest) => $"{Folder}{digest}";

    /// <summary>Registers the route.</summary>
    internal void Map(IEndpointRouteBuilder endpoints) =>
        endpoints.MapGet(Folder + "{digest}", (RequestDelegate)ServeAsync);

    private async Task ServeAsync(HttpContext http)
    {
        IDictionary<object, object?> connection =
            http.Features.Get<IConnectionItemsFeature>()?.Items ?? new Dictionary<object, object?>();
        string caller = http.CallerAddress();
        if (!callers.TryAuthenticate(
            new IncomingRequest(connection, caller, http.Request.Path), PrincipalKind.Agent, out _,
            out string? refusal))
        {
            await RefuseAsync(http, StatusCodes.Status401Unauthorized, ErrorCode.PeerRefused, refusal);
            return;
        }

        if (!Digest.TryParse((string?)http.GetRouteValue("digest"), out Digest digest)
            || !TryReadRange(http.Request, out long begin, out long? last))
        {
            await RefuseAsync(
                http,
                StatusCodes.Status400BadRequest,
                ErrorCode.BadReference,
                $"write GET {Folder}SHA256 and, for a part, 'Range: bytes=FIRST-' or 'Range: bytes=FIRST-LAST'");
            return;
        }

        await using Stream? content = serving.OpenBlob(digest, begin);
        if (content is null)
        {
            await RefuseAsync(
                http,
                StatusCodes.Status404NotFound,
                ErrorCode.InputMissing,
                $"content {digest.Short} is no longer stored here");
            return;
        }

        await SendAsync(http, content, begin, Math.Min(last + 1 ?? long.MaxValue, content.Length));
    }

    private static async Task SendAsync(HttpContext http, Stream content, long begin, long end)
    {
        http.Response.Headers.ContentRange = begin < end
            ? new ContentRangeHeaderValue(begin, end - 1, content.Length).ToString()
            : new ContentRangeHeaderValue(content.Length).ToString();
        if (begin >= end)
        {
            await RefuseAsync(
                http,
                StatusCodes.Status416RangeNotSatisfiable,
                ErrorCode.ChecksumMismatch,
                $"the content has {content.Length} bytes, so offset {begin} is out of range");
            return;
        }

        http.Response.StatusCode = StatusCodes.Status206PartialContent;
        http.Response.ContentLength = end - begin;
        await http.Response.StartAsync(http.RequestAborted);
        for (long left = end - begin; left > 0;)
        {
            Memory<byte> chunk = http.Response.BodyWriter.GetMemory(ChunkBytes);
            int count = content.Read(chunk.Span[..(int)Math.Min(left, ChunkBytes)]);
            if (count == 0)
            {
                // The file was truncated during the transfer; abort so that the caller notices.
                http.Abort();
                return;
            }

            http.Response.BodyWriter.Advance(count);
            await http.Response.BodyWriter.FlushAsync(http.RequestAborted);
            left -= count;
        }
    }

    // Agents request at most one range, with a start offset.
    private static bool TryReadRange(HttpRequest request, out long begin, out long? last)
    {
        (begin, last) = (0, null);
        if (request.Headers.Range is not [{ } text])
        {
            return request.Headers.Range.Count == 0;
        }

        if (!RangeHeaderValue.TryParse(text, out RangeHeaderValue? range)
            || range is not { Unit: "bytes", Ranges.Count: 1 }
            || range.Ranges.Single() is not { From: { } from } one)
        {
            return false;
        }

        (begin, last) = (from, one.To);
        return true;
    }

    private static Task RefuseAsync(HttpContext http, int status, ErrorCode code, string message)
    {
        http.Response.StatusCode = status;
        http.Response.Headers[WireProtocol.CodeTrailer] = ((int)code).ToString(CultureInfo.InvariantCulture);
        return http.Response.WriteAsync(message, http.RequestAborted);
    }
}
