using System.Net.Sockets;
using NATS.Client.Core;
using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>Opens the client's sockets with a capped retransmission timeout, and exposes the newest one.</summary>
internal sealed class BrokerSockets : INatsSocketConnectionFactory
{
    private volatile Socket? _newest;

    /// <summary>The socket of the current or last connection; null before the first.</summary>
    internal Socket? Newest => _newest;

    /// <inheritdoc/>
    public async ValueTask<INatsSocketConnection> ConnectAsync(
        Uri uri, NatsOpts opts, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            TcpTuning.Apply(socket);
            await socket.ConnectAsync(uri.IdnHost, uri.Port, cancellationToken);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        _newest = socket;
        return new Connected(socket);
    }

    private sealed class Connected(Socket socket) : INatsTlsUpgradeableSocketConnection
    {
        public Socket Socket => socket;

        public ValueTask<int> SendAsync(ReadOnlyMemory<byte> buffer) => socket.SendAsync(buffer);

        public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => socket.ReceiveAsync(buffer);

        public ValueTask DisposeAsync()
        {
            socket.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
