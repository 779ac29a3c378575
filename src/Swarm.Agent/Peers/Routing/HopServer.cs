using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Security.Trust;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// Serves hops: joins a member's connection to this agent's own port, or to the next hop of its path. The caller names
/// a member or the log and never an address, so it can reach nothing else.
/// </summary>
internal sealed class HopServer(RouteTable routes) : IAsyncDisposable
{
    private const int MaxCallBacks = 8192;

    // The caller gives up sooner unless a host is overloaded.
    private static readonly TimeSpan s_openTimeout = TimeSpan.FromSeconds(20);

    private readonly RoutingSettings _settings = routes.Settings;
    private readonly CallerAuthenticator _callers = new(routes.Settings.Identity.Credentials, routes.Settings.Log);
    private readonly ConcurrentDictionary<int, bool> _delivering = new();
    private readonly TaskSet _calling = new();

    // Never disposed: it has no timer, and the web server may still accept a hop.
    private readonly CancellationTokenSource _stopping = new();

    internal PendingCallBacks CallBacks { get; } = new();

    /// <summary>Whether a connection to this agent's port is the end of a hop.</summary>
    internal bool HasDelivered(ConnectionContext connection) =>
        connection.RemoteEndPoint is IPEndPoint remote && _delivering.ContainsKey(remote.Port);

    /// <summary>Serves a hop that a member has opened, for its own use or as a call back.</summary>
    internal async Task ServeAsync(ConnectionContext connection)
    {
        IncomingRequest incoming = new(connection.Items, $"{connection.RemoteEndPoint}", "a forwarded connection");
        if (!_callers.TryAuthenticate(incoming, PrincipalKind.Agent, out CertificateVerdict? caller, out _))
        {
            return;
        }

        AcceptedStream stream = new(connection, usesPipes: _settings.IsEmulated);
        try
        {
            await using CancellationTokenRegistration closing = connection.Features
                .Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested.Register(stream.Dispose)
                ?? default;
            if (stream.Socket is { } socket)
            {
                PeerDialer.Tune(socket);
            }

            await ServeAsync(stream, caller);
        }
        catch (Exception gone) when (IsLoss(gone))
        {
            // The caller notices the close, and tries another path.
        }
        finally
        {
            await stream.DisposeAsync();
            await stream.Released;
        }
    }

    /// <summary>Opens a hop for a member that cannot dial this agent, and serves it.</summary>
    internal void CallBack(AgentId member, string address, string ticket)
    {
        if (_calling.Count < MaxCallBacks && Guid.TryParse(ticket, out _))
        {
            _calling.Start(() => CallBackAsync(member, address, ticket));
        }
    }

    /// <summary>Closes all hops.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _calling.WhenAllAsync();
    }

    private static bool IsLoss(Exception error) =>
        error is IOException or SocketException or OperationCanceledException or ObjectDisposedException;

    private static async Task JoinAsync(
        Stream caller, Func<Task<PathStream>> open, Action<int>? count, CancellationToken cancellationToken)
    {
        PathStream next;
        try
        {
            next = await open();
        }
        catch (IOException failure)
        {
            await RefuseAsync(caller, failure.Message, cancellationToken);
            return;
        }

        await using (next)
        {
            await HopFraming.WriteAsync(caller, new HopReply { Via = { next.Via } }, cancellationToken);
            await Splice.RunAsync(caller, next, count, cancellationToken);
        }
    }

    private static ValueTask RefuseAsync(Stream caller, string reason, CancellationToken cancellationToken) =>
        HopFraming.WriteAsync(caller, new HopReply { Refusal = reason }, cancellationToken);

    private async Task CallBackAsync(AgentId member, string address, string ticket)
    {
        try
        {
            using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            limit.CancelAfter(s_openTimeout);
            (PathStream stream, CertificateVerdict caller) =
                await routes.Dialer.DialHopAsync(member.Text, address, limit.Token);
            await using (stream)
            {
                await HopFraming.WriteAsync(stream, new HopRequest { Ticket = ticket }, limit.Token);
                await ServeAsync(stream, caller);
            }
        }
        catch (Exception gone) when (IsLoss(gone))
        {
            // The member's attempt times out.
        }
    }

    private async Task ServeAsync(Stream stream, CertificateVerdict certificate)
    {
        AgentId caller = CallerAuthenticator.AgentOf(certificate);
        using CertificateMonitor.Registration session =
            _settings.Identity.Credentials.Callers.Register(certificate, _stopping.Token);
        using CancellationTokenSource opening = CancellationTokenSource.CreateLinkedTokenSource(session.Token);
        opening.CancelAfter(s_openTimeout);
        HopRequest request = await HopFraming.ReadAsync(stream, HopRequest.Parser, opening.Token);
        if (request.Ticket.Length > 0)
        {
            if (stream is AcceptedStream accepted && CallBacks.TryDeliver(caller, request.Ticket, accepted))
            {
                await accepted.Released.WaitAsync(session.Token);
            }
        }
        else if (request.Target == _settings.Self)
        {
            await DeliverAsync(stream, opening.Token, session.Token);
        }
        else if (await TryForwardAsync(stream, caller, request, opening.Token, session.Token) is { } refusal)
        {
            await RefuseAsync(stream, refusal, opening.Token);
        }
    }

    private async Task DeliverAsync(Stream stream, CancellationToken opening, CancellationToken cancellationToken)
    {
        int port = 0;
        try
        {
            await JoinAsync(stream, OpenAsync, null, cancellationToken);
        }
        finally
        {
            _delivering.TryRemove(port, out _);
        }

        async Task<PathStream> OpenAsync()
        {
            PathStream local = await PathDialer.DirectAsync(TcpDialer.Direct, $"{_settings.OwnPort()}", opening);
            _delivering[port = ((IPEndPoint)local.Socket!.LocalEndPoint!).Port] = true;
            return local;
        }
    }

    // Returns why it does not, or null when the connection has ended.
    private async Task<string?> TryForwardAsync(
        Stream stream, AgentId caller, HopRequest request, CancellationToken opening, CancellationToken session)
    {
        Traffic traffic = (Traffic)request.Traffic;
        if (!_settings.Options.Forward)
        {
            return "its setting 'peers.forward' is false";
        }

        if (routes.Find(request.Target) is not { InUse.TakesForwarded: true } route || !Enum.IsDefined(traffic)
            || !PathOffers.IsPath(request.Passed) || request.Passed.Contains(_settings.Self))
        {
            return "it has no path there";
        }

        if (!routes.Quota.TryEnter(traffic, caller))
        {
            return "it forwards too many connections";
        }

        try
        {
            await JoinAsync(
                stream, () => routes.Dialer.ForwardAsync(route, request, opening), routes.Quota.AddBytes, session);
            return null;
        }
        finally
        {
            routes.Quota.Leave(traffic, caller);
        }
    }
}
