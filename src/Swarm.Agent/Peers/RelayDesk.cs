using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution;
using Swarm.Agent.Identity;

namespace Swarm.Agent.Peers;

/// <summary>
/// Relays connections to agents that can only dial out. Each such agent has a port here and keeps idle tunnels open; an
/// incoming connection is spliced to one of them. TLS is end to end, so the relay cannot read or alter the traffic.
/// </summary>
internal sealed class RelayDesk : IAsyncDisposable
{
    private const int MaxLines = 16;
    private const int MaxCallers = 1024;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly CallerCheck _callers;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly Dictionary<AgentId, Channel<Line>> _lines = [];
    private readonly List<TcpListener> _ports = [];
    private readonly TaskSet _work = new();
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Opens a port for each relayed agent.</summary>
    /// <exception cref="SwarmException">A port is in use.</exception>
    internal RelayDesk(
        IPAddress listen, IEnumerable<RelayedAgent> kept, CallerCheck callers, ILogger log, TimeProvider time)
    {
        _callers = callers;
        _log = log;
        _time = time;
        foreach (RelayedAgent one in kept)
        {
            Channel<Line> lines = Channel.CreateBounded<Line>(MaxLines);
            _lines[one.Agent] = lines;
            TcpListener port = new(listen, one.Port);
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
            _work.Start(() => ListenAsync(port, lines.Reader));
        }
    }

    /// <summary>Holds an agent's tunnel until it has been used and closed.</summary>
    internal async Task ServeAsync(ConnectionContext connection)
    {
        string address = $"{connection.RemoteEndPoint}";
        if (!_callers.IsGood(
            new Inquiry(connection.Items, address, "a relay tunnel"),
            PrincipalKind.Agent,
            out CertificateVerdict? caller,
            out _))
        {
            return;
        }

        AgentId agent = CallerCheck.AgentOf(caller);
        Line line = new(connection.Transport);
        if (!_lines.TryGetValue(agent, out Channel<Line>? lines))
        {
            Log.NotRelayed(_log, agent, address);
            return;
        }

        if (lines.Writer.TryWrite(line))
        {
            using CancellationTokenRegistration closed = connection.ConnectionClosed.Register(line.End);
            using CancellationTokenRegistration stopping = _stopping.Token.Register(line.End);
            await line.Ended;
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

    private async Task ListenAsync(TcpListener port, ChannelReader<Line> lines)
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

                _work.Start(() => PassAsync(caller, lines));
            }
            catch (SocketException)
            {
                // The caller disconnected before the accept, or file descriptors ran out.
                await Task.Delay(s_pause, _time, _stopping.Token);
            }
        }
    }

    private async Task PassAsync(Socket socket, ChannelReader<Line> lines)
    {
        socket.NoDelay = true;
        await using NetworkStream caller = new(socket, ownsSocket: true);
        using CancellationTokenSource patience = new(s_patience, _time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(patience.Token, _stopping.Token);
        Line line = await lines.ReadAsync(limit.Token);
        while (line.Ended.IsCompleted)
        {
            line = await lines.ReadAsync(limit.Token);
        }

        await line.Transport.Output.WriteAsync(RelayLines.Call, _stopping.Token);
        await RelayLines.PassAsync(
            token => line.Transport.Input.CopyToAsync(caller, token),
            token => caller.CopyToAsync(line.Transport.Output, token),
            _stopping.Token);
        line.End();
    }

    /// <summary>A connection that a relayed agent keeps open for the next caller.</summary>
    private sealed class Line(IDuplexPipe transport)
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal IDuplexPipe Transport => transport;

        internal Task Ended => _ended.Task;

        internal void End() => _ended.TrySetResult();
    }
}
