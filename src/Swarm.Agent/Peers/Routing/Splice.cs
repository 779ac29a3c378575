using System.Buffers;

namespace Swarm.Agent.Peers.Routing;

/// <summary>Joins two connections. An idle one holds no buffer, and a slow reader slows the writer.</summary>
internal static class Splice
{
    private const int BufferBytes = 128 * 1024;

    /// <summary>Copies in both directions until one side closes or fails.</summary>
    /// <param name="count">Gets the size of each chunk.</param>
    internal static Task RunAsync(Stream one, Stream other, Action<int>? count, CancellationToken cancellationToken) =>
        RaceAsync(
            token => CopyAsync(one, other, long.MaxValue, count, token),
            token => CopyAsync(other, one, long.MaxValue, count, token),
            cancellationToken);

    /// <summary>Copies in both directions until one side closes, fails or sends more than its limit.</summary>
    internal static Task RunLimitedAsync(
        Stream caller, long maxCallerBytes, Stream called, long maxCalledBytes, CancellationToken cancellationToken) =>
        RaceAsync(
            token => CopyAsync(caller, called, maxCallerBytes, null, token),
            token => CopyAsync(called, caller, maxCalledBytes, null, token),
            cancellationToken);

    /// <summary>Runs two directions until one ends, and then cancels the other. It ignores their failures.</summary>
    internal static async Task RaceAsync(
        Func<CancellationToken, Task> there, Func<CancellationToken, Task> back, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] both = [there(over.Token), back(over.Token)];
        await Task.WhenAny(both);
        await over.CancelAsync();
        await Task.WhenAll(both).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task CopyAsync(
        Stream from, Stream to, long bytesLeft, Action<int>? count, CancellationToken token)
    {
        // Data may already be there, and the other direction must start too.
        await Task.Yield();
        while (await from.ReadAsync(Memory<byte>.Empty, token) == 0 && bytesLeft > 0)
        {
            byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
            try
            {
                int length = await from.ReadAsync(buffer.AsMemory(0, (int)Math.Min(bytesLeft, BufferBytes)), token);
                if (length == 0)
                {
                    return;
                }

                bytesLeft -= length;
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
