using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Swarm.EndToEndTests.Support;

/// <summary>An OTLP collector on loopback that keeps what it is sent, by gRPC or by HTTP.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private const string Grpc = "application/grpc";

    private readonly ConcurrentQueue<Export> _exports = new();
    private readonly WebApplication _app;

    private OtlpReceiver(HttpProtocols protocol)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = protocol));
        _app = builder.Build();
        _app.Run(ReceiveAsync);
    }

    /// <summary>
    /// One request. Protobuf keeps strings as they are, so names and values can be found in its body.
    /// </summary>
    internal sealed record Export(string Path, string Tenant, string Body);

    internal string Url => _app.Urls.Single();

    internal IReadOnlyList<Export> Exports => [.. _exports];

    internal static async Task<OtlpReceiver> StartAsync(bool grpc)
    {
        OtlpReceiver receiver = new(grpc ? HttpProtocols.Http2 : HttpProtocols.Http1);
        await receiver._app.StartAsync();
        return receiver;
    }

    /// <summary>All that was sent to paths that contain a text.</summary>
    internal string BodiesAt(string path) => string.Concat(
        Exports.Where(export => export.Path.Contains(path, StringComparison.Ordinal)).Select(export => export.Body));

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task ReceiveAsync(HttpContext call)
    {
        using StreamReader body = new(call.Request.Body, Encoding.Latin1);
        _exports.Enqueue(
            new Export(call.Request.Path, call.Request.Headers["tenant"].ToString(), await body.ReadToEndAsync()));
        if (call.Request.ContentType == Grpc)
        {
            call.Response.ContentType = Grpc;
            await call.Response.Body.WriteAsync(new byte[5]); // An empty message.
            call.Response.AppendTrailer("grpc-status", "0");
        }
    }
}
