using Google.Protobuf;
using Grpc.Core;
using Swarm.Grpc.Client;
using OfficialChannel = Grpc.Net.Client.GrpcChannel;
using OfficialOptions = Grpc.Net.Client.GrpcChannelOptions;

namespace Swarm.Grpc;

/// <summary>
/// The client's end of the wire to one server: HTTP/2 over TCP, TLS or a Unix socket. Connects when first used and
/// again when the connection was lost; many calls share it, from any thread.
/// </summary>
[Obsolete("Use Grpc.Net.Client.GrpcChannel.", DiagnosticId = "SWARM0002")]
public sealed class GrpcChannel : IDisposable
{
    private readonly CancellationTokenSource _disposed = new();
    private readonly SocketsHttpHandler _connections;
    private readonly Uri _authority;

    private GrpcChannel(Uri address, GrpcChannelOptions options)
    {
        Address = address;
        Options = options;
        bool isSocket = address.Scheme == UnixSocketConnector.Scheme;
        _authority = isSocket ? new Uri("http://localhost") : new Uri(address.GetLeftPart(UriPartial.Authority));
        _connections = Transport.Create(address, options);
        Official = CreateOfficial(options.Limits, null);
    }

    /// <summary>Where the server is, as it was given.</summary>
    public Uri Address { get; }

    internal GrpcChannelOptions Options { get; }

    internal OfficialChannel Official { get; }

    internal CancellationToken Disposed => _disposed.Token;

    /// <summary>Makes a channel; nothing is sent yet.</summary>
    /// <param name="address">
    /// <c>http://host:port</c> for HTTP/2 without TLS (the server must expect it), <c>https://host:port</c>, or
    /// <c>unix:/absolute/path</c>.
    /// </param>
    /// <param name="options">How to connect; null for the defaults.</param>
    /// <exception cref="ArgumentException">The address is none of the three, or a socket's too long path.</exception>
    public static GrpcChannel ForAddress(Uri address, GrpcChannelOptions? options = null) =>
        new(address, options ?? new GrpcChannelOptions());

    /// <summary>Calls a unary method and gives its response.</summary>
    /// <param name="method">A method of one request and one response.</param>
    /// <param name="request">The request.</param>
    /// <param name="options">What this call has of its own.</param>
    /// <param name="cancellationToken">Gives the call up, on both sides.</param>
    /// <exception cref="GrpcException">The call did not end with OK; the status says why.</exception>
    public async Task<TResponse> UnaryAsync<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        TRequest request,
        GrpcCallOptions options,
        CancellationToken cancellationToken)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        (await UnaryReplyAsync(method, request, options, cancellationToken).ConfigureAwait(false)).Message;

    /// <summary>Calls a unary method and gives its response with headers and trailers.</summary>
    /// <param name="method">A method of one request and one response.</param>
    /// <param name="request">The request.</param>
    /// <param name="options">What this call has of its own.</param>
    /// <param name="cancellationToken">Gives the call up, on both sides.</param>
    /// <exception cref="GrpcException">The call did not end with OK; the status says why.</exception>
    public Task<GrpcReply<TResponse>> UnaryReplyAsync<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        TRequest request,
        GrpcCallOptions options,
        CancellationToken cancellationToken)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        method.Require(method.Kind == GrpcMethodKind.Unary, nameof(UnaryAsync));
        return CallUnaryAsync(method, request, options, cancellationToken);
    }

    /// <summary>
    /// Calls a server-streaming method. The call begins when the result is first enumerated and ends with the
    /// enumeration.
    /// </summary>
    /// <param name="method">A method of one request and many responses.</param>
    /// <param name="request">The request.</param>
    /// <param name="options">What this call has of its own.</param>
    /// <param name="cancellationToken">Gives the call up, on both sides.</param>
    public ServerStreamCall<TRequest, TResponse> ServerStreaming<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        TRequest request,
        GrpcCallOptions options,
        CancellationToken cancellationToken)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        method.Require(method.Kind == GrpcMethodKind.ServerStreaming, nameof(ServerStreaming));
        return new ServerStreamCall<TRequest, TResponse>(
            () => new ClientCall(this, method.Path, options, null, cancellationToken), method, request);
    }

    /// <summary>
    /// Opens a call whose client streams: a duplex one, or one with a single response. The call begins at once;
    /// dispose it.
    /// </summary>
    /// <param name="method">A method of many requests.</param>
    /// <param name="options">What this call has of its own.</param>
    /// <param name="cancellationToken">Gives the call up, on both sides.</param>
    public DuplexCall<TRequest, TResponse> Duplex<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method, GrpcCallOptions options, CancellationToken cancellationToken)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        method.Require(method.Descriptor.IsClientStreaming, nameof(Duplex));
        RequestBatcher batcher = new(_connections);
        return new DuplexCall<TRequest, TResponse>(
            new ClientCall(this, method.Path, options, batcher, cancellationToken), batcher, method);
    }

    /// <summary>Closes the connections; calls in flight end with CANCELLED.</summary>
    public void Dispose()
    {
        _disposed.Cancel();
        Official.Dispose();
        _connections.Dispose();
    }

    /// <summary>An official channel over the connections of this one.</summary>
    internal OfficialChannel CreateOfficial(GrpcLimits limits, RequestBatcher? batcher) =>
        OfficialChannel.ForAddress(_authority, new OfficialOptions
        {
            // With an HttpClient the official channel leaves connecting to the handler, and never backs off.
            HttpClient = new HttpClient((HttpMessageHandler?)batcher ?? _connections, disposeHandler: false)
            {
                Timeout = Timeout.InfiniteTimeSpan,
            },
            DisposeHttpClient = true,
            MaxReceiveMessageSize = limits.MaxReceiveSizeBytes,
            CompressionProviders = [],
        });

    private async Task<GrpcReply<TResponse>> CallUnaryAsync<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        TRequest request,
        GrpcCallOptions options,
        CancellationToken cancellationToken)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        using ClientCall call = new(this, method.Path, options, null, cancellationToken);
        using AsyncServerStreamingCall<TResponse> official = call.Start(method.Official, request);
        TResponse response =
            await call.ReadSingleAsync(official.ResponseStream, official.GetTrailers).ConfigureAwait(false);
        GrpcMetadata headers = await call.ReadHeadersAsync(official.ResponseHeadersAsync).ConfigureAwait(false);
        return new GrpcReply<TResponse>(response, headers, call.Trailers);
    }
}
