using Grpc.Core;
using OfficialChannel = Grpc.Net.Client.GrpcChannel;

namespace Swarm.Grpc.Client;

/// <summary>
/// The state shared by all kinds of call: the official call's options, cancellation, and the translation of failures.
/// </summary>
internal sealed class ClientCall : IDisposable
{
    // The longest wait that a .NET timer supports, about 49 days. A longer timeout counts as none.
    private static readonly TimeSpan s_longestTimeout = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    private readonly GrpcChannel _channel;
    private readonly string _path;
    private readonly TimeSpan? _timeout;
    private readonly CancellationToken _caller;
    private readonly CancellationTokenSource? _deadline;
    private readonly CancellationTokenSource _end;
    private readonly OfficialChannel? _ownChannel;

    /// <summary>Starts the call's timeout. Nothing is sent yet.</summary>
    internal ClientCall(
        GrpcChannel channel, string path, GrpcCallOptions options, RequestBatcher? batcher, CancellationToken caller)
    {
        _channel = channel;
        _path = path;
        _caller = caller;
        _timeout = options.Timeout > s_longestTimeout ? null
            : options.Timeout < TimeSpan.Zero ? TimeSpan.Zero : options.Timeout;
        _deadline = _timeout is { } timeout ? new CancellationTokenSource(timeout, channel.Options.Time) : null;
        _end = CancellationTokenSource.CreateLinkedTokenSource(
            caller, channel.Disposed, _deadline?.Token ?? CancellationToken.None);
        Limits = options.Limits ?? channel.Options.Limits;
        Options = new CallOptions(
            options.Metadata?.ToOfficial(), (TimeProvider.System.GetUtcNow() + _timeout)?.UtcDateTime, _end.Token);

        // The official client sets limits and the handler per channel. All these channels share the same connections.
        _ownChannel = batcher is not null || Limits != channel.Options.Limits
            ? channel.CreateOfficial(Limits, batcher) : null;
    }

    internal GrpcLimits Limits { get; }

    internal CallOptions Options { get; }

    /// <summary>The response headers; empty until they arrive.</summary>
    internal GrpcMetadata Headers { get; private set; } = [];

    /// <summary>The trailers; empty until the call ends.</summary>
    internal GrpcMetadata Trailers { get; private set; } = [];

    /// <summary>Starts the official call.</summary>
    internal AsyncDuplexStreamingCall<TRequest, TResponse> Start<TRequest, TResponse>(
        Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class => Start(invoker => invoker.AsyncDuplexStreamingCall(method, null, Options));

    /// <summary>Starts the official call with its only request.</summary>
    internal AsyncServerStreamingCall<TResponse> Start<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request)
        where TRequest : class, Google.Protobuf.IMessage
        where TResponse : class
    {
        MessageMarshaller.RequireSize(request, Limits);
        return Start(invoker => invoker.AsyncServerStreamingCall(method, null, Options, request));
    }

    /// <summary>Waits for the response headers.</summary>
    internal async Task<GrpcMetadata> ReadHeadersAsync(Task<Metadata> headers)
    {
        try
        {
            return Headers = (await headers.ConfigureAwait(false)).ToLayer();
        }
        catch (Exception failure) when (IsOfCall(failure))
        {
            throw Explain(failure);
        }
    }

    /// <summary>The next response, or null when the call has ended with OK.</summary>
    internal async ValueTask<T?> ReadAsync<T>(IAsyncStreamReader<T> responses, Func<Metadata> trailers)
        where T : class
    {
        try
        {
            if (await responses.MoveNext(CancellationToken.None).ConfigureAwait(false))
            {
                return responses.Current;
            }

            Trailers = trailers().ToLayer();
            return null;
        }
        catch (Exception failure) when (IsOfCall(failure))
        {
            throw Explain(failure);
        }
    }

    /// <summary>The only response of a method that has one.</summary>
    internal async Task<T> ReadSingleAsync<T>(IAsyncStreamReader<T> responses, Func<Metadata> trailers)
        where T : class
    {
        T message = await ReadAsync(responses, trailers).ConfigureAwait(false)
            ?? throw new GrpcException(GrpcStatusCode.Internal, "The call ended with OK and without its response.");
        return await ReadAsync(responses, trailers).ConfigureAwait(false) is null
            ? message
            : throw new GrpcException(GrpcStatusCode.Internal, "The server sent more than the one expected response.");
    }

    /// <summary>Lets a token of one read or write cancel the whole call.</summary>
    internal CancellationTokenRegistration CancelWith(CancellationToken cancellationToken) =>
        cancellationToken.UnsafeRegister(static end => ((CancellationTokenSource)end!).Cancel(), _end);

    /// <summary>Whether an exception is one by which the official client reports a failed call.</summary>
    internal static bool IsOfCall(Exception failure) =>
        failure is RpcException or InvalidDataException || TransportErrors.Covers(failure);

    /// <summary>The exception that callers of this layer expect.</summary>
    internal Exception Explain(Exception failure)
    {
        RpcException? rpc = failure as RpcException;
        Exception? cause = rpc is null ? failure : rpc.Status.DebugException;
        bool isBroken = cause is not null && TransportErrors.Covers(cause);
        if ((isBroken || rpc?.StatusCode == StatusCode.Cancelled) && _end.IsCancellationRequested)
        {
            return _deadline is { IsCancellationRequested: true } && !_caller.IsCancellationRequested ? Late(failure)
                : _channel.Options.ThrowOperationCanceledOnCancellation
                    ? new OperationCanceledException($"{_path} was cancelled.", failure, _caller)
                    : new GrpcException(new(GrpcStatusCode.Cancelled, $"{_path} was cancelled."), cause: failure);
        }

        if (rpc is { StatusCode: StatusCode.DeadlineExceeded, Status.Detail: null or "" } && _timeout is not null)
        {
            return Late(failure);
        }

        GrpcException explained =
            cause is InvalidDataException badPrefix ? new GrpcException(badPrefix.ToStatus(), cause: cause)
            : isBroken ? new GrpcException(TransportErrors.ToStatus(cause!, rpc, _channel.Address), cause: cause)
            : rpc!.ToLayer();
        Trailers = explained.Trailers;
        return explained;
    }

    public void Dispose()
    {
        _ownChannel?.Dispose();
        _end.Dispose();
        _deadline?.Dispose();
    }

    private T Start<T>(Func<CallInvoker, T> start)
    {
        try
        {
            return start((_ownChannel ?? _channel.Official).CreateCallInvoker());
        }
        catch (ObjectDisposedException disposed)
        {
            throw Explain(disposed);
        }
    }

    private GrpcException Late(Exception cause) =>
        new(new GrpcStatus(GrpcStatusCode.DeadlineExceeded, $"{_path} did not end within {_timeout}."), cause: cause);
}
