using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Swarm.Protocol.Rpc;

/// <summary>
/// Applies two rules to every call of a channel. Responses pass the message-shape guard. A call that its caller
/// cancelled, or whose channel was disposed, throws <see cref="OperationCanceledException"/>; every other failure is an
/// <see cref="RpcException"/>, with UNAVAILABLE if the connection failed.
/// </summary>
/// <remarks>
/// <c>ThrowOperationCanceledOnCancellation</c> is no substitute: it also reports a missed deadline as a cancellation.
/// </remarks>
internal sealed class ClientCallInterceptor(Uri address) : Interceptor
{
    private volatile bool _isChannelDisposed;

    /// <summary>Set before the channel is disposed.</summary>
    internal bool IsChannelDisposed { get => _isChannelDisposed; set => _isChannelDisposed = value; }

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        BlockingUnaryCallContinuation<TRequest, TResponse> continuation) =>
        throw new NotSupportedException($"Call {context.Method.FullName} through its Async method.");

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        Failures failures = new(this, context.Method.FullName, context.Options);
        AsyncUnaryCall<TResponse> call = failures.Start(() => continuation(request, Guard(context)));
        return new(
            failures.AwaitAsync(call.ResponseAsync), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers,
            call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        Failures failures = new(this, context.Method.FullName, context.Options);
        AsyncServerStreamingCall<TResponse> call = failures.Start(() => continuation(request, Guard(context)));
        return new(
            new Reader<TResponse>(call.ResponseStream, failures), call.ResponseHeadersAsync, call.GetStatus,
            call.GetTrailers, call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        Failures failures = new(this, context.Method.FullName, context.Options);
        AsyncClientStreamingCall<TRequest, TResponse> call = failures.Start(() => continuation(Guard(context)));
        Task<TResponse> response = failures.AwaitAsync(call.ResponseAsync);
        return new(
            new RequestWriter<TRequest>(call.RequestStream, response), response, call.ResponseHeadersAsync,
            call.GetStatus, call.GetTrailers, call.Dispose);
    }

    /// <inheritdoc/>
    /// <remarks>A failed write only says that the call has ended; read the responses for the reason.</remarks>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        Failures failures = new(this, context.Method.FullName, context.Options);
        AsyncDuplexStreamingCall<TRequest, TResponse> call = failures.Start(() => continuation(Guard(context)));
        return new(
            new RequestWriter<TRequest>(call.RequestStream, null), new Reader<TResponse>(call.ResponseStream, failures),
            call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    private Uri Address => address;

    private static ClientInterceptorContext<TRequest, TResponse> Guard<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context)
        where TRequest : class
        where TResponse : class =>
        new(GuardedMethod.Of(context.Method), context.Host, context.Options);

    /// <summary>Translates the failures of one call.</summary>
    private sealed class Failures(ClientCallInterceptor owner, string method, CallOptions options)
    {
        private readonly TimeSpan? _timeout = options.Deadline - TimeProvider.System.GetUtcNow().UtcDateTime;

        internal T Start<T>(Func<T> start)
        {
            try
            {
                return start();
            }
            catch (ObjectDisposedException disposed)
            {
                throw Cancelled(disposed);
            }
        }

        internal async Task<T> AwaitAsync<T>(Task<T> pending)
        {
            try
            {
                return await pending.ConfigureAwait(false);
            }
            catch (Exception failure) when (Translate(failure) is { } translated)
            {
                throw translated;
            }
        }

        // Null leaves the exception as it is.
        private Exception? Translate(Exception failure)
        {
            RpcException? rpc = failure as RpcException;
            Exception? cause = rpc is null ? failure : rpc.Status.DebugException;
            bool isLocal = TransportFailure.Covers(cause) || rpc?.StatusCode == StatusCode.Cancelled;
            if (isLocal && (options.CancellationToken.IsCancellationRequested || owner.IsChannelDisposed))
            {
                return Cancelled(failure);
            }

            if (rpc?.StatusCode == StatusCode.DeadlineExceeded && _timeout is { } timeout)
            {
                TimeSpan rounded = TimeSpan.FromSeconds(Math.Round(timeout.TotalSeconds, 1));
                return new RpcException(
                    new Status(StatusCode.DeadlineExceeded, $"{method} did not end within {rounded}."), rpc.Trailers);
            }

            return TransportFailure.Covers(cause)
                ? new RpcException(TransportFailure.StatusOf(cause, rpc?.StatusCode, owner.Address))
                : null;
        }

        private OperationCanceledException Cancelled(Exception cause) =>
            new($"{method} was cancelled.", cause, options.CancellationToken);
    }

    private sealed class Reader<T>(IAsyncStreamReader<T> responses, Failures failures) : IAsyncStreamReader<T>
    {
        public T Current => responses.Current;

        public Task<bool> MoveNext(CancellationToken cancellationToken) =>
            failures.AwaitAsync(responses.MoveNext(cancellationToken));
    }
}
