using Google.Protobuf;
using Grpc.Core;
using Swarm.Grpc.Client;
using OfficialChannel = Grpc.Net.Client.GrpcChannel;
using OfficialOptions = Grpc.Net.Client.GrpcChannelOptions;

namespace Swarm.Grpc;

/// <summary>
/// A client channel to one server: HTTP/2 over TCP, TLS or a Unix socket. It connects on first use and reconnects after
/// a lost connection. It is thread-safe, and many calls can share it.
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

    /// <summary>The server's address, as given.</summary>
    public Uri Address { get; }

    internal GrpcChannelOptions Options { get; }

    internal OfficialChannel Official { get; }

    internal CancellationToken Disposed => _disposed.Token;

    /// <summary>Creates a channel. Nothing is sent yet.</summary>
    /// <param name="address">
    /// <c>http://host:port</c> for HTTP/2 without TLS (the server must expect it), <c>https://host:port</c>, or
    /// <c>unix:/absolute/path</c>.
    /// </param>
    /// <param name="options">The connection options; null for the defaults.</param>
    /// <exception cref="ArgumentException">The address has another scheme, or its socket path is too long.</exception>
    public static GrpcChannel ForAddress(Uri address, GrpcChannelOptions? options = null) =>
        new(address, options ?? new GrpcChannelOptions());

    /// <summary>Calls a unary method and returns its response.</summary>
    /// <param name="method">A unary method.</param>
    /// <param name="request">The request.</param>
    /// <param name="options">The call's options.</param>
    /// <param name="cancellationToken">Cancels the call on both sides.</param>
    /// <exception cref="GrpcException">The call did not end with OK.</exception>
    public async Task<TResponse> UnaryAsync<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        TRequest request,
        GrpcCallOptions options,
        CancellationToken cancellationToken)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        (await UnaryReplyAsync(method, request, options, cancellationToken).ConfigureAwait(false)).Message;

    /// <summary>Calls a unary method and returns its response with headers and trailers.</summary>
    /// <param name="method">A unary method.</param>
    /// <param name="request">The request.</param>
    /// <param name="options">The call's options.</param>
    /// <param name="cancellationToken">Cancels the call on both sides.</param>
    /// <exception cref="GrpcException">The call did not end with OK.</exception>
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
    /// Calls a server-streaming method. The call starts when the result is first enumerated and ends with the
    /// enumeration.
    /// </summary>
    /// <param name="method">A server-streaming method.</param>
    /// <param name="request">The request.</param>
    /// <param name="options">The call's options.</param>
    /// <param name="cancellationToken">Cancels the call on both sides.</param>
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

    /// <summary>Starts a duplex or client-streaming call at once. The caller must dispose it.</summary>
    /// <param name="method">A method with a request stream.</param>
    /// <param name="options">The call's options.</param>
    /// <param name="cancellationToken">Cancels the call on both sides.</param>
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
