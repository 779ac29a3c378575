using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;

namespace Swarm.Grpc.Client;

/// <summary>
/// A call with a request stream and either a response stream or one response. One writer and one reader may run
/// concurrently. Dispose the call to end it.
/// </summary>
/// <typeparam name="TRequest">The request type.</typeparam>
/// <typeparam name="TResponse">The response type.</typeparam>
[Obsolete("Use Grpc.Core.AsyncDuplexStreamingCall or AsyncClientStreamingCall.", DiagnosticId = "SWARM0002")]
public sealed class DuplexCall<TRequest, TResponse> : IAsyncDisposable
    where TRequest : class, IMessage<TRequest>
    where TResponse : class, IMessage<TResponse>
{
    private readonly ClientCall _call;
    private readonly RequestBatcher _batcher;
    private readonly AsyncDuplexStreamingCall<TRequest, TResponse> _official;

    internal DuplexCall(ClientCall call, RequestBatcher batcher, GrpcMethod<TRequest, TResponse> method)
    {
        _call = call;
        _batcher = batcher;
        _official = call.Start(method.Official);
    }

    /// <summary>The trailers; empty until all responses are read.</summary>
    public GrpcMetadata Trailers => _call.Trailers;

    /// <summary>Waits for the response headers, which show that the server is reachable.</summary>
    /// <param name="cancellationToken">Cancels the whole call.</param>
    /// <exception cref="GrpcException">The call ended first.</exception>
    public async Task<GrpcMetadata> ReadHeadersAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration cancel = _call.CancelWith(cancellationToken);
        return await _call.ReadHeadersAsync(_official.ResponseHeadersAsync).ConfigureAwait(false);
    }

    /// <summary>Sends a request.</summary>
    /// <param name="message">The request.</param>
    /// <param name="flush">
    /// True to send it and all buffered requests at once. False to buffer it until the next flush, so that a batch
    /// takes one write; the buffer is flushed automatically at 64 KiB.
    /// </param>
    /// <param name="cancellationToken">Cancels the whole call.</param>
    /// <exception cref="GrpcException">
    /// The call has ended. Reading returns its status if the server sent one.
    /// </exception>
    public async ValueTask WriteAsync(TRequest message, bool flush, CancellationToken cancellationToken)
    {
        MessageMarshaller.RequireSize(message, _call.Limits);
        _batcher.Holds = !flush;
        await SendAsync(() => _official.RequestStream.WriteAsync(message), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends the buffered requests.</summary>
    /// <param name="cancellationToken">Cancels the whole call.</param>
    /// <exception cref="GrpcException">
    /// The call has ended. Reading returns its status if the server sent one.
    /// </exception>
    public async ValueTask FlushAsync(CancellationToken cancellationToken) =>
        await SendAsync(() => _batcher.FlushAsync(_call.Options.CancellationToken), cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Sends the buffered requests and closes the request stream. Responses may still arrive.</summary>
    /// <param name="cancellationToken">Cancels the whole call.</param>
    /// <exception cref="GrpcException">The call has already ended.</exception>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        await FlushAsync(cancellationToken).ConfigureAwait(false);
        await SendAsync(_official.RequestStream.CompleteAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the next response; null if the call ended with OK.</summary>
    /// <param name="cancellationToken">Cancels the whole call.</param>
    /// <exception cref="GrpcException">The call did not end with OK.</exception>
    public async ValueTask<TResponse?> ReadAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration cancel = _call.CancelWith(cancellationToken);
        return await _call.ReadAsync(_official.ResponseStream, _official.GetTrailers).ConfigureAwait(false);
    }

    /// <summary>Reads all remaining responses.</summary>
    /// <param name="cancellationToken">Cancels the whole call.</param>
    /// <exception cref="GrpcException">The call did not end with OK.</exception>
    public async IAsyncEnumerable<TResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (await ReadAsync(cancellationToken).ConfigureAwait(false) is { } message)
        {
            yield return message;
        }
    }

    /// <summary>Closes the request stream and returns the single response of a client-streaming method.</summary>
    /// <param name="cancellationToken">Cancels the whole call.</param>
    /// <exception cref="GrpcException">The call did not end with OK and exactly one response.</exception>
    public async Task<TResponse> CompleteAndReadAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration cancel = _call.CancelWith(cancellationToken);
        await CompleteAsync(cancellationToken).ConfigureAwait(false);
        return await _call.ReadSingleAsync(_official.ResponseStream, _official.GetTrailers).ConfigureAwait(false);
    }

    /// <summary>Releases the call, and cancels it on both sides if it has not ended.</summary>
    public ValueTask DisposeAsync()
    {
        _official.Dispose();
        _call.Dispose();
        return default;
    }

    private async Task SendAsync(Func<Task> send, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration cancel = _call.CancelWith(cancellationToken);
        try
        {
            await send().ConfigureAwait(false);
        }
        catch (RpcException failure) when (failure.StatusCode != StatusCode.OK)
        {
            throw _call.Explain(failure);
        }
        catch (Exception failure) when (ClientCall.IsOfCall(failure) || failure is InvalidOperationException)
        {
            throw _call.Options.CancellationToken.IsCancellationRequested
                ? _call.Explain(new OperationCanceledException(failure.Message, failure))
                : new GrpcException(
                    new(GrpcStatusCode.Unavailable, "The server has ended the call; read its responses to learn why."),
                    Trailers,
                    failure);
        }
    }
}
