using System.Net.Sockets;
using Google.Protobuf;

namespace Swarm.Agent.Workers.Transport;

/// <summary>Carries the bytes of a socket in messages. An empty piece is the end of one direction.</summary>
internal static class SocketRelay
{
    // Below the size at which an array goes to the large object heap.
    private const int PieceBytes = 64 << 10;

    /// <summary>Sends all that a socket receives, until its end or the end of the call.</summary>
    internal static async Task SendAsync(
        Socket from, Func<ByteString, Task<bool>> trySend, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[PieceBytes];
        int count;
        do
        {
            try
            {
                count = await from.ReceiveAsync(buffer, cancellationToken);
            }
            catch (Exception gone) when (gone is SocketException or OperationCanceledException)
            {
                count = 0;
            }
        }
        while (await trySend(ByteString.CopyFrom(buffer, 0, count)) && count > 0);
    }

    /// <returns>False if the other end is closed.</returns>
    internal static async Task<bool> TryWriteAsync(Socket to, ByteString piece, CancellationToken cancellationToken)
    {
        try
        {
            if (piece.IsEmpty)
            {
                to.Shutdown(SocketShutdown.Send);
                return true;
            }

            return await to.SendAsync(piece.Memory, cancellationToken) == piece.Length;
        }
        catch (Exception gone) when (gone is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
