using System.Text;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Rpc;

/// <summary>
/// Decides the status of a method that throws. An <see cref="RpcException"/> keeps its status, a call that its client
/// abandoned ends quietly, and anything else is logged and answered with INTERNAL and no details.
/// </summary>
internal sealed class ServerErrorInterceptor(ILogger<ServerErrorInterceptor> log) : Interceptor
{
    /// <summary>The limit of a percent-encoded status message: stock clients refuse headers above 8 KiB.</summary>
    internal const int MaxDetailBytes = 4096;

    /// <inheritdoc/>
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            return await continuation(request, context);
        }
        catch (Exception failure)
        {
            throw Translate(failure, context);
        }
    }

    /// <inheritdoc/>
    public override async Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation)
    {
        Requests<TRequest> requests = new(requestStream);
        try
        {
            return await continuation(requests, context);
        }
        catch (Exception failure)
        {
            throw Translate(failure, context, requests.IsReset);
        }
    }

    /// <inheritdoc/>
    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            await continuation(request, responseStream, context);
        }
        catch (Exception failure)
        {
            throw Translate(failure, context);
        }
    }

    /// <inheritdoc/>
    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        Requests<TRequest> requests = new(requestStream);
        try
        {
            await continuation(requests, responseStream, context);
        }
        catch (Exception failure)
        {
            throw Translate(failure, context, requests.IsReset);
        }
    }

    /// <summary>
    /// The status for a message prefix that the library rejects with a plain exception, which would otherwise count as
    /// a fault of the server: an unknown flag, or a length of 2 GiB or more. Null for any other failure.
    /// </summary>
    /// <remarks>It goes by the text, because an exception in native code does not know its source.</remarks>
    internal static Status? OfBadFrame(Exception? failure) =>
        failure is null ? null
        : failure.Message.StartsWith("Message too large: ", StringComparison.Ordinal)
            ? new Status(StatusCode.ResourceExhausted, failure.Message)
        : failure.Message.StartsWith("Unexpected compressed flag", StringComparison.Ordinal)
            ? new Status(StatusCode.Internal, failure.Message)
        : null;

    private RpcException Translate(Exception failure, ServerCallContext context, bool isReset = false)
    {
        if (failure is RpcException chosen)
        {
            return new RpcException(new Status(chosen.StatusCode, Truncate(chosen.Status.Detail)), chosen.Trailers);
        }

        if (OfBadFrame(failure) is { } badFrame)
        {
            return new RpcException(badFrame);
        }

        if (failure is System.Threading.Channels.ChannelClosedException)
        {
            return new RpcException(new Status(StatusCode.Unavailable, "the agent is stopping"));
        }

        // The library sets this status when the deadline passes, before it cancels the token.
        bool isLate = context.Status.StatusCode == StatusCode.DeadlineExceeded;
        bool isOver = isLate || isReset || context.GetHttpContext().RequestAborted.IsCancellationRequested;

        // Reading from a call that is over throws IOException, and writing to it InvalidOperationException.
        if (failure is OperationCanceledException or BadHttpRequestException
            || (isOver && failure is IOException or InvalidOperationException))
        {
            return new RpcException(isLate
                ? new Status(StatusCode.DeadlineExceeded, "The deadline passed on the server.")
                : new Status(StatusCode.Cancelled, "The call was cancelled."));
        }

        Log.MethodFailed(log, failure, context.Method);
        return new RpcException(new Status(StatusCode.Internal, "The server failed; its log says why."));
    }

    private static string Truncate(string detail)
    {
        int encodedBytes = 0;
        int length = 0;
        foreach (Rune rune in detail.EnumerateRunes())
        {
            encodedBytes += rune.Value is >= ' ' and <= '~' and not '%' ? 1 : 3 * rune.Utf8SequenceLength;
            if (encodedBytes > MaxDetailBytes)
            {
                return detail[..length];
            }

            length += rune.Utf16SequenceLength;
        }

        return detail;
    }

    // When a client resets its call, Kestrel fails the read before it cancels RequestAborted.
    private sealed class Requests<T>(IAsyncStreamReader<T> stream) : IAsyncStreamReader<T>
    {
        public T Current => stream.Current;

        internal bool IsReset { get; private set; }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            try
            {
                return await stream.MoveNext(cancellationToken);
            }
            catch (IOException)
            {
                IsReset = true;
                throw;
            }
        }
    }
}
