using Grpc.Core;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm data copies</c> and <c>swarm agent retire</c>.</summary>
internal sealed class CopiesClient(FailoverConnection connection)
{
    /// <summary>Sets the swarm's count unless <paramref name="count"/> is null, and returns the one in force.</summary>
    internal async Task<int> CountAsync(int? count, CancellationToken cancellationToken)
    {
        CopiesRequest request = count is null
            ? new() : new() { Count = count.Value, Order = connection.ProveRequest($"set-copies {count}") };
        return (await connection.CallAsync((c, r, o) => c.CopiesAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false)).Count;
    }

    /// <summary>Lets the agent move what only it holds, and returns once it can be stopped without a loss.</summary>
    /// <param name="onProgress">Gets the number of running activities, and the size of what has to move.</param>
    /// <param name="cancellationToken">Cancels the move; the agent stays drained.</param>
    internal async Task<(long Bytes, string Warning)> RetireAsync(
        Action<int, long> onProgress, CancellationToken cancellationToken)
    {
        RetireProgress last = new();
        await connection.SelectReachableAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await foreach (RetireProgress progress in connection
                .ReadAsync((c, r, o) => c.Retire(r, o), new RetireRequest(), cancellationToken).ConfigureAwait(false))
            {
                if ((progress.Running, progress.SizeBytes) != (last.Running, last.SizeBytes))
                {
                    onProgress(progress.Running, progress.SizeBytes);
                }

                last = progress;
            }
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RpcErrors.Of(failure, connection.Name);
        }

        return (last.SizeBytes, last.Warning);
    }
}
