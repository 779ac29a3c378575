using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Peers.Relay;

/// <summary>
/// Relays connections to agents that can only dial out. Each such agent has a port here and keeps idle tunnels open; an
/// incoming connection is spliced to one of them. TLS is end to end, so the relay cannot read or alter the traffic.
/// </summary>
internal sealed class RelayServer : IAsyncDisposable
{
    private const int MaxTunnels = 16;
    private const int MaxCallers = 1024;

    private static readonly TimeSpan s_tunnelTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly CallerAuthenticator _callers;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly Dictionary<AgentId, Channel<IdleTunnel>> _tunnels = [];
    private readonly List<TcpListener> _ports = [];
    private readonly TaskSet _work = new();
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Opens a port for each relayed agent.</summary>
    /// <exception cref="SwarmException">A port is in use.</exception>
    internal RelayServer(
        IPAddress listen, IEnumerable<RelayedAgent> agents, CallerAuthenticator callers, ILogger log, TimeProvider time)
    {
        _callers = callers;
        _log = log;
        _time = time;
        foreach (RelayedAgent one in agents)
        {
            Channel<IdleTunnel> tunnels = Channel.CreateBounded<IdleTunnel>(MaxTunnels);
            _tunnels[one.Agent] = tunnels;
            TcpListener port =
                listen.Equals(IPAddress.IPv6Any) ? TcpListener.Create(one.Port) : new(listen, one.Port);
            try
            {
                port.Start();
            }
            catch (SocketException taken)
            {
                throw new SwarmException(
                    ErrorCode.CannotStart,
                    $"port {one.Port}, which 'relays' assigns to {one.Agent}, cannot be opened ({taken.Message}): name "
                        + "another",
                    taken);
            }

            _ports.Add(port);
            _work.Start(() => ListenAsync(port, tunnels.Reader));
        }
    }

    /// <summary>Holds an agent's tunnel until it has been used and closed.</summary>
    internal async Task ServeAsync(ConnectionContext connection)
    {
        string address = $"{connection.RemoteEndPoint}";
        if (!_callers.TryAuthenticate(
            new IncomingRequest(connection.Items, address, "a relay tunnel"),
            PrincipalKind.Agent,
            out CertificateVerdict? caller,
            out _))
        {
            return;
        }

        AgentId agent = CallerAuthenticator.AgentOf(caller);
        if (!_tunnels.TryGetValue(agent, out Channel<IdleTunnel>? tunnels))
        {
            Log.NotRelayed(_log, agent, address);
            return;
        }

        await using AcceptedStream tunnel = new(connection, usesPipes: true);
        using CancellationTokenRegistration closed = connection.ConnectionClosed.Register(tunnel.Dispose);
        if (tunnels.Writer.TryWrite(new IdleTunnel(tunnel, closed)))
        {
            using CancellationTokenRegistration stopping = _stopping.Token.Register(tunnel.Dispose);
            await tunnel.Released;
        }
    }

    /// <summary>Closes the ports and all relayed connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        _ports.ForEach(port => port.Dispose());
        await _work.WhenAllAsync();
        _stopping.Dispose();
    }

    private async Task ListenAsync(TcpListener port, ChannelReader<IdleTunnel> tunnels)
    {
        while (true)
        {
            try
            {
                Socket caller = await port.AcceptSocketAsync(_stopping.Token);
                if (_work.Count > MaxCallers)
                {
                    caller.Dispose();
                    continue;
                }

                _work.Start(() => ForwardAsync(caller, tunnels));
            }
            catch (SocketException)
            {
                // The caller disconnected before the accept, or file descriptors ran out.
                await Task.Delay(s_pause, _time, _stopping.Token);
            }
        }
    }

    private async Task ForwardAsync(Socket socket, ChannelReader<IdleTunnel> tunnels)
    {
        socket.NoDelay = true;
        await using NetworkStream caller = new(socket, ownsSocket: true);
        using CancellationTokenSource timeout = new(s_tunnelTimeout, _time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stopping.Token);
        IdleTunnel idle = await tunnels.ReadAsync(limit.Token);
        while (!idle.TryTake())
        {
            idle = await tunnels.ReadAsync(limit.Token);
        }

        await using AcceptedStream tunnel = idle.Stream;
        await tunnel.WriteAsync(RelayClient.ConnectSignal, _stopping.Token);
        await Splice.RunAsync(tunnel, caller, null, _stopping.Token);
    }

    /// <summary>A tunnel that waits for a caller, and is disposed of if its agent closes it meanwhile.</summary>
    private sealed record IdleTunnel(AcceptedStream Stream, CancellationTokenRegistration OnClosed)
    {
        /// <summary>
        /// False if it is closed. Otherwise the taker must read it to its end, because the web server reports a close
        /// while the last bytes are still in its buffer.
        /// </summary>
        internal bool TryTake() => OnClosed.Unregister();
    }
}
