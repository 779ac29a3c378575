using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;

namespace Swarm.Grpc.Server;

/// <summary>Adapts the official streams to the shapes that <see cref="GrpcServiceBuilder"/> hands to methods.</summary>
internal static class CallBodies
{
    /// <summary>Reads the one request of a call.</summary>
    internal static async Task<T> ReadSingleAsync<T>(ServerCall call, IAsyncStreamReader<T> requests)
    {
        T request = await MoveNextAsync(requests, call.CancellationToken).ConfigureAwait(false)
            ? requests.Current
            : throw new GrpcException(GrpcStatusCode.Internal, "The one expected message did not arrive.");
        return await MoveNextAsync(requests, call.CancellationToken).ConfigureAwait(false)
            ? throw new GrpcException(GrpcStatusCode.Internal, "The client sent more than the one expected message.")
            : request;
    }

    /// <summary>Reads the requests of a call as they come.</summary>
    internal static async IAsyncEnumerable<T> ReadAllAsync<T>(
        ServerCall call, IAsyncStreamReader<T> requests, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        cancellationToken = cancellationToken.CanBeCanceled ? cancellationToken : call.CancellationToken;
        while (await MoveNextAsync(requests, cancellationToken).ConfigureAwait(false))
        {
            yield return requests.Current;
        }
    }

    /// <summary>Sends a response.</summary>
    internal static async Task WriteAsync<T>(ServerCall call, IServerStreamWriter<T> responses, T message)
        where T : IMessage
    {
        MessageMarshaller.RequireSize(message, call.Limits);
        call.BeginResponse();
        try
        {
            await responses.WriteAsync(message).ConfigureAwait(false);
        }
        catch (InvalidOperationException over) when (call.IsOver)
        {
            throw new OperationCanceledException("The client no longer reads.", over);
        }
    }

    /// <summary>Sends responses as they come.</summary>
    internal static async Task WriteAllAsync<T>(
        ServerCall call, IServerStreamWriter<T> responses, IAsyncEnumerable<T> messages)
        where T : IMessage
    {
        await foreach (T message in messages.WithCancellation(call.CancellationToken).ConfigureAwait(false))
        {
            await WriteAsync(call, responses, message).ConfigureAwait(false);
        }
    }

    private static async Task<bool> MoveNextAsync<T>(
        IAsyncStreamReader<T> requests, CancellationToken cancellationToken)
    {
        try
        {
            return await requests.MoveNext(cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException refused)
        {
            throw refused.ToLayer();
        }
        catch (InvalidDataException badPrefix)
        {
            throw new GrpcException(badPrefix.ToStatus(), cause: badPrefix);
        }
        catch (IOException huge) when (huge.Message.StartsWith("Message too large", StringComparison.Ordinal))
        {
            throw new GrpcException(new GrpcStatus(GrpcStatusCode.ResourceExhausted, huge.Message), cause: huge);
        }
        catch (Exception gone) when (gone is IOException or InvalidOperationException)
        {
            throw new OperationCanceledException("The client ended the call or the connection was lost.", gone);
        }
    }
}
