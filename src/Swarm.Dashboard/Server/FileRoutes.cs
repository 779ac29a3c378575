using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;
using Swarm.Dashboard.Display;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Server;

/// <summary>Serves files and logs. Only content that begins like a raster image is shown; all else is saved.</summary>
internal sealed class FileRoutes(AgentConnection agents)
{
    internal void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/files/{digest}", DownloadAsync);
        routes.MapGet("/previews/{digest}", PreviewAsync);
        routes.MapGet("/campaigns/{campaign}/activities/{activity:int}/attempts/{attempt:int}/log", LogAsync);
    }

    internal static Digest DigestOf(HttpContext http) =>
        Digest.TryParse((string?)http.GetRouteValue("digest"), out Digest digest) ? digest
        : throw new SwarmException(ErrorCode.BadReference, "A file is named by a digest of 64 hexadecimal digits.");

    private static void AsAttachment(HttpContext http, string name)
    {
        ContentDispositionHeaderValue disposition = new("attachment");
        disposition.SetHttpFileName(Printable.Of(name, 200));
        http.Response.ContentType = "application/octet-stream";
        http.Response.Headers.ContentDisposition = disposition.ToString();
    }

    private async Task DownloadAsync(HttpContext http)
    {
        Digest digest = DigestOf(http);
        AsAttachment(http, http.Request.Query["name"].FirstOrDefault() is { Length: > 0 } name ? name : digest.Short);
        await agents.SelectAsync(http.RequestAborted);
        await agents.Client.FetchAsync(
            digest.ToString(), digest, new LazyResponseStream(http.Response), http.RequestAborted);
    }

    private async Task PreviewAsync(HttpContext http)
    {
        Digest digest = DigestOf(http);
        AsAttachment(http, digest.Short);
        await agents.SelectAsync(http.RequestAborted);
        LazyResponseStream body = new(http.Response, start =>
        {
            if (ImageTypes.Sniff(start.Span) is { } type)
            {
                http.Response.ContentType = type;
                http.Response.Headers.Remove(HeaderNames.ContentDisposition);
            }
        });
        await agents.Client.FetchAsync(digest.ToString(), digest, body, http.RequestAborted);
    }

    private async Task LogAsync(HttpContext http)
    {
        RouteValueDictionary route = http.Request.RouteValues;
        LogQuery query = new((string)route["campaign"]!, $"@{route["activity"]}", int.Parse((string)route["attempt"]!));
        AsAttachment(http, $"{query.Campaign}-{route["activity"]}-{query.Attempt}.log");
        await agents.SelectAsync(http.RequestAborted);
        await foreach (LogPiece piece in agents.Client.LogsAsync(query, http.RequestAborted))
        {
            await http.Response.Body.WriteAsync(piece.Content, http.RequestAborted);
        }
    }
}
