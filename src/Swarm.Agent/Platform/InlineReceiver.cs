using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Swarm.Agent.Platform;

/// <summary>
/// Receives datagrams on the thread that polls all sockets, because waking another costs more than reading a heartbeat.
/// The caller must not block.
/// </summary>
internal sealed class InlineReceiver
{
    private readonly Socket _socket;

    internal InlineReceiver(Socket socket)
    {
        _socket = socket;
        try
        {
            PreferInlineCompletions(socket, true);
        }
        catch (MissingMethodException)
        {
            // Another runtime uses the thread pool.
        }
    }

    /// <summary>A datagram that is already there continues on the pool, so a flood delays no other socket.</summary>
    internal ConfiguredTaskAwaitable<int> ReceiveAsync(Memory<byte> buffer, CancellationToken cancellationToken) =>
        _socket.ReceiveAsync(buffer, cancellationToken).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    // The public switch applies to all sockets, also those whose readers wait for the disk.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_PreferInlineCompletions")]
    private static extern void PreferInlineCompletions(Socket socket, bool value);
}
