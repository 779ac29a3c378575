using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Swarm.Grpc.Server;

/// <summary>The server-side context of a call.</summary>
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

    /// <summary>The requested method: <c>/package.Service/Method</c>.</summary>
    public string Method => Http.Request.Path.Value ?? "";

    /// <summary>Cancelled when the deadline passes, the client cancels the call, or the connection is lost.</summary>
    public CancellationToken CancellationToken { get; }

    /// <summary>The call's deadline; null if it has none.</summary>
    public DateTimeOffset? Deadline { get; }

    /// <summary>The client's address: <c>ipv4:host:port</c>, <c>ipv6:[host]:port</c> or <c>unix:</c>.</summary>
    public string Peer => Http.Connection.RemoteIpAddress switch
    {
        null => "unix:",
        { IsIPv4MappedToIPv6: true } mapped => $"ipv4:{mapped.MapToIPv4()}:{Http.Connection.RemotePort}",
        IPAddress address => $"{Family(address)}:{new IPEndPoint(address, Http.Connection.RemotePort)}",
    };

    /// <summary>The client certificate that TLS accepted; null if there is none.</summary>
    public X509Certificate2? ClientCertificate => Http.Connection.ClientCertificate;

    /// <summary>
    /// The items that middleware stored on the connection, shared by all its calls; empty if the transport has none.
    /// </summary>
    public IDictionary<object, object?> ConnectionItems =>
        Http.Features.Get<IConnectionItemsFeature>()?.Items ?? new Dictionary<object, object?>();

    /// <summary>Metadata the client sent.</summary>
    public GrpcMetadata RequestHeaders => _requestHeaders ??= ReadHeaders(Http.Request);

    /// <summary>The headers to send before the first response. Later additions are ignored.</summary>
    public GrpcMetadata ResponseHeaders { get; } = [];

    /// <summary>Metadata to send with the status.</summary>
    public GrpcMetadata ResponseTrailers { get; } = [];

    internal HttpContext Http { get; }

    internal GrpcLimits Limits { get; }

    // Grpc.AspNetCore sets this status at the deadline, before it cancels the token.
    internal bool DeadlinePassed => _context.Status.StatusCode == StatusCode.DeadlineExceeded;

    internal bool IsOver => DeadlinePassed || Http.RequestAborted.IsCancellationRequested;

    /// <summary>
    /// Sends <see cref="ResponseHeaders"/> now rather than with the first response, so that the client knows the call
    /// was accepted.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting for the network.</param>
    public async Task SendHeadersAsync(CancellationToken cancellationToken)
    {
        BeginResponse();

        // Starting the response only buffers the headers; the flush sends them.
        await Http.Response.BodyWriter.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Does nothing: Grpc.AspNetCore owns the resources of the call.</summary>
    public void Dispose()
    {
    }

    /// <summary>Sets the response headers, once.</summary>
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
