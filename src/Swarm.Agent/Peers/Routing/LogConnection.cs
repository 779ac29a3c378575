using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// One connection to the broker, as the socket that the NATS client needs for TLS. A relayed one is bridged to a socket
/// on loopback.
/// </summary>
internal sealed class LogConnection : IAsyncDisposable
{
    private readonly Task _bridging;

    private LogConnection(PathStream stream, Socket socket, Task bridging) =>
        (Stream, Socket, _bridging) = (stream, socket, bridging);

    internal PathStream Stream { get; }

    internal Socket Socket { get; }

    /// <summary>Takes over a stream.</summary>
    internal static async Task<LogConnection> OfAsync(PathStream stream, CancellationToken cancellationToken)
    {
        if (stream.Socket is { } direct)
        {
            return new LogConnection(stream, direct, Task.CompletedTask);
        }

        Socket near = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            using TcpListener port = new(IPAddress.Loopback, 0);
            port.Start();
            await near.ConnectAsync(port.LocalEndpoint, cancellationToken);
            while (true)
            {
                // Another process of this host may have connected first.
                Socket far = await port.AcceptSocketAsync(cancellationToken);
                if (near.LocalEndPoint!.Equals(far.RemoteEndPoint))
                {
                    return new LogConnection(stream, near, BridgeAsync(far, stream));
                }

                far.Dispose();
            }
        }
        catch
        {
            near.Dispose();
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Whether the broker greets in time. The greeting stays unread.</summary>
    internal async Task<bool> IsGreetedAsync(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(limit, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await Socket.ReceiveAsync(new byte[1], SocketFlags.Peek, either.Token) > 0;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Stream.DisposeAsync();
        Socket.Dispose();
        await _bridging;
    }

    private static async Task BridgeAsync(Socket socket, PathStream stream)
    {
        TcpTuning.Apply(socket);
        await using NetworkStream far = new(socket, ownsSocket: true);
        await Splice.RunAsync(far, stream, null, CancellationToken.None);
    }
}
