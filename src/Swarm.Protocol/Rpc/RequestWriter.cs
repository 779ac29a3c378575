using Grpc.Core;

namespace Swarm.Protocol.Rpc;

/// <summary>A request stream whose writes end no later than their call, and fail for the same reason.</summary>
/// <remarks>
/// If the server ends a call while a write waits for HTTP/2 flow-control credit, .NET can leave that write pending
/// forever, even after it is cancelled.
/// </remarks>
/// <param name="requests">The stream of Grpc.Net.Client.</param>
/// <param name="response">The response of the call. Null for a duplex call, whose reader cancels the writes.</param>
internal sealed class RequestWriter<T>(IClientStreamWriter<T> requests, Task? response) : IClientStreamWriter<T>
{
    // After a failed write the response may never come: HttpClient can restart the call on a new connection, to which
    // nothing is written.
    private static readonly TimeSpan s_statusTimeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public WriteOptions? WriteOptions { get => requests.WriteOptions; set => requests.WriteOptions = value; }

    /// <inheritdoc/>
    public Task CompleteAsync() => requests.CompleteAsync();

    /// <inheritdoc/>
    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    /// <inheritdoc/>
    public async Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        Task write = WriteOrFailAsync(message, cancellationToken);
        Task first = await Task.WhenAny(write, response ?? write).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (response is not null && !write.IsCompletedSuccessfully)
        {
            await response.WaitAsync(s_statusTimeout, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            first = response is { IsCompleted: true, IsCompletedSuccessfully: false } ? response : first;
        }

        await first.ConfigureAwait(false);
        if (first != write)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "The call ended before all data was sent."));
        }
    }

    private async Task WriteOrFailAsync(T message, CancellationToken cancellationToken)
    {
        try
        {
            await requests.WriteAsync(message, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception broken) when (!cancellationToken.IsCancellationRequested
            && (broken is InvalidOperationException || TransportFailure.Covers(broken)))
        {
            // The gRPC client throws these unwrapped when the call ends during a write.
            throw new RpcException(new Status(StatusCode.Unavailable, broken.Message, broken));
        }
    }
}
