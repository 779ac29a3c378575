using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Swarm.Grpc.Server;

/// <summary>What a server method knows of the call it answers.</summary>
[Obsolete("Use Grpc.Core.ServerCallContext.", DiagnosticId = "SWARM0002")]
public sealed class ServerCall : IDisposable
{
    private readonly ServerCallContext _context;
    private GrpcMetadata? _requestHeaders;
    private bool _hasBegun;

    internal ServerCall(ServerCallContext context, GrpcLimits limits)
    {
        _context = context;
        Http = context.GetHttpContext();
        Limits = limits;
        CancellationToken = context.CancellationToken;
        Deadline = context.Deadline == DateTime.MaxValue ? null : new DateTimeOffset(context.Deadline, TimeSpan.Zero);
    }

    /// <summary>The method as the client wrote it: <c>/package.Service/Method</c>.</summary>
    public string Method => Http.Request.Path.Value ?? "";

    /// <summary>Fires when the deadline passes, the client gives the call up, or the connection is lost.</summary>
    public CancellationToken CancellationToken { get; }

    /// <summary>When the client stops waiting; null if it never does.</summary>
    public DateTimeOffset? Deadline { get; }

    /// <summary>Who calls: <c>ipv4:host:port</c>, <c>ipv6:[host]:port</c> or <c>unix:</c>.</summary>
    public string Peer => Http.Connection.RemoteIpAddress switch
    {
        null => "unix:",
        { IsIPv4MappedToIPv6: true } mapped => $"ipv4:{mapped.MapToIPv4()}:{Http.Connection.RemotePort}",
        IPAddress address => $"{Family(address)}:{new IPEndPoint(address, Http.Connection.RemotePort)}",
    };

    /// <summary>The certificate the client showed and TLS accepted; null without one.</summary>
    public X509Certificate2? ClientCertificate => Http.Connection.ClientCertificate;

    /// <summary>
    /// What the connection's middleware has noted of it, common to all calls on it; empty where nothing can be noted.
    /// </summary>
    public IDictionary<object, object?> ConnectionItems =>
        Http.Features.Get<IConnectionItemsFeature>()?.Items ?? new Dictionary<object, object?>();

    /// <summary>Metadata the client sent.</summary>
    public GrpcMetadata RequestHeaders => _requestHeaders ??= ReadHeaders(Http.Request);

    /// <summary>Metadata to send before the first response; what is added after that is lost.</summary>
    public GrpcMetadata ResponseHeaders { get; } = [];

    /// <summary>Metadata to send with the status.</summary>
    public GrpcMetadata ResponseTrailers { get; } = [];

    internal HttpContext Http { get; }

    internal GrpcLimits Limits { get; }

    // Grpc.AspNetCore sets this status at the deadline, before it cancels the token.
    internal bool DeadlinePassed => _context.Status.StatusCode == StatusCode.DeadlineExceeded;

    internal bool IsOver => DeadlinePassed || Http.RequestAborted.IsCancellationRequested;

    /// <summary>
    /// Sends <see cref="ResponseHeaders"/> now, not with the first response, so that the client knows it is heard.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting for the network.</param>
    public async Task SendHeadersAsync(CancellationToken cancellationToken)
    {
        BeginResponse();

        // Starting the response would only note the headers; the flush sends them.
        await Http.Response.BodyWriter.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Does nothing: Grpc.AspNetCore owns the resources of the call.</summary>
    public void Dispose()
    {
    }

    /// <summary>Puts the headers in place, once.</summary>
    internal void BeginResponse()
    {
        if (_hasBegun || Http.Response.HasStarted)
        {
            return;
        }

        _hasBegun = true;
        foreach ((string name, string value) in ResponseHeaders)
        {
            Http.Response.Headers.Append(name, value);
        }
    }

    private static string Family(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetwork ? "ipv4" : "ipv6";

    private static GrpcMetadata ReadHeaders(HttpRequest request)
    {
        GrpcMetadata metadata = [];
        foreach ((string name, StringValues values) in request.Headers)
        {
            foreach (string? value in values)
            {
                metadata.AddReceived(name, value);
            }
        }

        return metadata;
    }
}
