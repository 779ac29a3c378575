using System.Buffers;
using Swarm.Agent.Peers.Relay;

namespace Swarm.Agent.Peers.Routing;

/// <summary>Joins two connections. An idle one holds no buffer, and a slow reader slows the writer.</summary>
internal static class Splice
{
    private const int BufferBytes = 128 * 1024;

    /// <summary>Copies in both directions until one side closes or fails.</summary>
    internal static Task RunAsync(Stream one, Stream other, Action<int>? count, CancellationToken cancellationToken) =>
        RelayClient.SpliceAsync(
            token => CopyAsync(one, other, count, token),
            token => CopyAsync(other, one, count, token),
            cancellationToken);

    private static async Task CopyAsync(Stream from, Stream to, Action<int>? count, CancellationToken token)
    {
        // Data may already be there, and the other direction must start too.
        await Task.Yield();
        while (await from.ReadAsync(Memory<byte>.Empty, token) == 0)
        {
            byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
            try
            {
                int length = await from.ReadAsync(buffer, token);
                if (length == 0)
                {
                    return;
                }

                count?.Invoke(length);
                await to.WriteAsync(buffer.AsMemory(0, length), token);
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }
    }
}
