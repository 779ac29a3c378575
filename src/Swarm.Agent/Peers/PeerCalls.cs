using Grpc.Core;
using Swarm.Agent.Peers.Routing;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers;

/// <summary>
/// Calls a peer after the handshake. A call that finds its connection dead is retried once on a new one, and again
/// whenever the link has found another path.
/// </summary>
internal static class PeerCalls
{
    private const int MaxTries = 5;

    /// <summary>Makes a request that can be repeated.</summary>
    internal static async ValueTask<T> RetryAsync<T>(
        PeerConnection connection, Func<CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            PathInUse? path = connection.Route?.InUse;
            try
            {
                return await request(cancellationToken);
            }
            catch (SwarmException failure) when (tries < MaxTries
                && failure.InnerException is RpcException { StatusCode: StatusCode.Unavailable })
            {
                // The usual cause of the first failure is a peer that was restarted since the last call.
                bool isRepeated = tries == 1
                    || (failure.Code is Model.ErrorCode.PeerUnreachable or Model.ErrorCode.PeerRefused
                        && connection.Route is { } route && await route.WhenMovedAsync(path, cancellationToken));
                if (!isRepeated)
                {
                    throw;
                }
            }
        }
    }

    /// <summary>Makes a unary call.</summary>
    /// <exception cref="SwarmException">The peer is unreachable, is not the expected agent, or refuses.</exception>
    internal static ValueTask<T> CallAsync<T>(
        PeerConnection connection, Func<Peer.PeerClient, AsyncUnaryCall<T>> invoke,
        CancellationToken cancellationToken) =>
        RetryAsync(
            connection,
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
            bool hasNext = await RetryAsync(
                connection,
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
