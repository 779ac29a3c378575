using System.Net.Sockets;
using NATS.Client.Core;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>Opens the client's sockets with a capped retransmission timeout, and exposes the newest one.</summary>
internal sealed class BrokerSockets(IBrokerDialer? dialer) : INatsSocketConnectionFactory
{
    private volatile Socket? _newest;

    /// <summary>The socket of the current or last connection; null before the first.</summary>
    internal Socket? Newest => _newest;

    /// <summary>Reports that the broker has accepted the newest connection.</summary>
    internal void OnOpened() => dialer?.OnOpened();

    /// <inheritdoc/>
    public async ValueTask<INatsSocketConnection> ConnectAsync(
        Uri uri, NatsOpts opts, CancellationToken cancellationToken)
    {
        Socket socket = dialer is null
            ? (await TcpDialer.Direct.ConnectAsync(uri.IdnHost, uri.Port, cancellationToken)).Socket
            : await dialer.ConnectAsync(uri, cancellationToken);
        TcpTuning.Apply(socket);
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
