using Grpc.Core;
using Polly;
using Polly.Retry;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers;

/// <summary>
/// Calls a peer after the handshake. A call that finds its connection dead is retried once on a new one.
/// </summary>
internal static class PeerCalls
{
    // The usual cause is a peer that was restarted since the last call.
    private static readonly ResiliencePipeline s_reconnect = new ResiliencePipelineBuilder()
        .AddRetry(new RetryStrategyOptions
        {
            ShouldHandle = new PredicateBuilder().Handle<SwarmException>(
                failure => failure.InnerException is RpcException { StatusCode: StatusCode.Unavailable }),
            MaxRetryAttempts = 1,
            Delay = TimeSpan.Zero,
        })
        .Build();

    /// <summary>Makes a unary call.</summary>
    /// <exception cref="SwarmException">The peer is unreachable, is not the expected agent, or refuses.</exception>
    internal static ValueTask<T> CallAsync<T>(
        PeerConnection connection, Func<Peer.PeerClient, AsyncUnaryCall<T>> invoke,
        CancellationToken cancellationToken) =>
        s_reconnect.ExecuteAsync(
            async token =>
            {
                await connection.EnterAsync(token);
                try
                {
                    return await invoke(connection.Client);
                }
                catch (RpcException failure)
                {
                    throw connection.Explain(failure);
                }
            },
            cancellationToken);

    /// <summary>Makes a server-streaming call. It is retried only before its first response.</summary>
    /// <exception cref="SwarmException">
    /// The peer is unreachable, is not the expected agent, refuses, or disconnects.
    /// </exception>
    internal static async IAsyncEnumerable<T> ReadAsync<T>(
        PeerConnection connection,
        Func<Peer.PeerClient, AsyncServerStreamingCall<T>> invoke,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        AsyncServerStreamingCall<T>? call = null;
        try
        {
            bool hasNext = await s_reconnect.ExecuteAsync(
                async token =>
                {
                    call?.Dispose();
                    await connection.EnterAsync(token);
                    call = invoke(connection.Client);
                    return await MoveNextAsync(connection, call);
                },
                cancellationToken);
            for (; hasNext; hasNext = await MoveNextAsync(connection, call))
            {
                yield return call!.ResponseStream.Current;
            }
        }
        finally
        {
            call?.Dispose();
        }
    }

    private static async Task<bool> MoveNextAsync<T>(PeerConnection connection, AsyncServerStreamingCall<T> call)
    {
        try
        {
            // The token that the call was started with cancels the read.
            return await call.ResponseStream.MoveNext(CancellationToken.None);
        }
        catch (RpcException failure)
        {
            throw connection.Explain(failure);
        }
    }
}
