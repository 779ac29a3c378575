using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Peers.Relay;

/// <summary>
/// Makes an agent that can only dial out reachable: keeps tunnels open to a relay agent and forwards their traffic to
/// this agent's own port.
/// </summary>
internal sealed class RelayClient : IAsyncDisposable
{
    private const int IdleTunnels = 4;

    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly Uri _relay;
    private readonly IPEndPoint _own;
    private readonly AgentIdentity _identity;
    private readonly TcpDialer _dialer;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly TaskSet _work = new();
    private readonly CancellationTokenSource _stopping = new();
    private int _failures;

    /// <summary>Starts keeping tunnels open to the <paramref name="relay"/> at <c>host:port</c>.</summary>
    internal RelayClient(
        string relay, IPEndPoint own, AgentIdentity identity, TcpDialer dialer, ILogger log, TimeProvider time)
    {
        _dialer = dialer;
        _relay = PeerAddress.Of(relay);
        _own = own;
        _identity = identity;
        _log = log;
        _time = time;
        for (int tunnel = 0; tunnel < IdleTunnels; tunnel++)
        {
            _work.Start(MaintainTunnelAsync);
        }
    }

    /// <summary>The byte that the relay sends when a caller connects. All later bytes are the caller's.</summary>
    internal static ReadOnlyMemory<byte> ConnectSignal { get; } = new([1]);

    /// <summary>Closes all tunnels.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _work.WhenAllAsync();
        _stopping.Dispose();
    }

    // A caller is served in the background while the next tunnel is opened.
    private async Task MaintainTunnelAsync()
    {
        while (true)
        {
            if (await TryWaitAsync() is { } tunnel)
            {
                _work.Start(() => ServeAsync(tunnel));
            }
            else
            {
                await Task.Delay(s_pause, _time, _stopping.Token);
            }
        }
    }

    private async Task<SslStream?> TryWaitAsync()
    {
        SslStream? tunnel = null;
        ServerCertificateValidator validator = ServerCertificateValidator.OfMember(_identity.Trust, null);
        try
        {
            using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            limit.CancelAfter(s_connectTimeout);
            (Socket socket, _) = await PeerDialer.ConnectAsync(_dialer, _relay, limit.Token);
            NetworkStream plain = new(socket, ownsSocket: true);
            tunnel = await PeerDialer.SecureAsync(
                plain, _relay.IdnHost, TlsMiddleware.Relay, _identity.Context, validator, limit.Token);
            if (await tunnel.ReadAsync(new byte[ConnectSignal.Length], _stopping.Token) > 0)
            {
                _failures = 0;
                return tunnel;
            }

            LogFailure("it closes our tunnels; does its setting 'relays' name this agent?");
        }
        catch (Exception broken) when (broken is SocketException or IOException or AuthenticationException
            || (broken is OperationCanceledException && !_stopping.IsCancellationRequested))
        {
            LogFailure(validator.Refusal ?? broken.Message);
        }

        await (tunnel?.DisposeAsync() ?? ValueTask.CompletedTask);
        return null;
    }

    private async Task ServeAsync(SslStream tunnel)
    {
        await using SslStream theirs = tunnel;
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(_own, _stopping.Token);
        }
        catch (SocketException)
        {
            // This agent is shutting down.
            return;
        }

        await using NetworkStream ours = new(socket);
        await Splice.RunAsync(theirs, ours, null, _stopping.Token);
    }

    // Logs the 1st, 2nd, 4th, ... failure, so that a long outage does not fill the log.
    private void LogFailure(string reason)
    {
        int count = Interlocked.Increment(ref _failures);
        if (int.IsPow2(count))
        {
            Log.RelayUnreachable(_log, _relay.Authority, reason);
        }
    }
}
