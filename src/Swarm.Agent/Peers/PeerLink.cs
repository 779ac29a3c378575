using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Trust;
using Swarm.Protocol.V1;
using Kind = Swarm.Protocol.V1.PeerEnvelope.KindOneofCase;

namespace Swarm.Agent.Peers;

/// <summary>
/// The outgoing message queue to one peer, over a connection that is reopened whenever it breaks or a better path is
/// found. Sending never blocks: a full queue drops its oldest message, because the protocol retransmits what matters.
/// Queued messages are batched into one frame.
/// </summary>
internal sealed class PeerLink : IAsyncDisposable
{
    /// <summary>The maximum number of queued messages.</summary>
    internal const int Capacity = 4_096;

    // Just below the 4 MiB frame limit, leaving room for the frame's own fields.
    private const int MaxFrameBytes = (4 * 1024 * 1024) - 1024;
    private const int EnvelopeOverheadBytes = 8;

    // At 30 % loss, two copies deliver about 90 % of messages without a retransmission.
    private const int UrgentCopies = 2;

    // The reconnect backoff is this fraction of the time that the peer has been unreachable.
    private const int BackoffDivisor = 8;
    private static readonly TimeSpan MaxPingTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(50);

    // Each other link that is being opened adds this to the backoff, so that a failed site causes no storm.
    private const int MaxSharing = 20;
    private static readonly TimeSpan s_share = TimeSpan.FromMilliseconds(100);

    // Shorter than the life of a link that times out, so that a link on a poor path is reopened immediately.
    private static readonly TimeSpan ShortLife = TimeSpan.FromSeconds(2);

    // The peer closes the old connection as it accepts the new one, and either may be noticed first.
    private static readonly TimeSpan s_handover = TimeSpan.FromSeconds(1);

    // A queue marker that requests a ping.
    private static readonly PeerEnvelope s_ping = new();

    private readonly AgentId _peer;
    private readonly PeerConnection _connection;
    private readonly LinkSettings _settings;
    private readonly Channel<PeerEnvelope> _queue;
    private readonly RouteTable _routes;
    private readonly Route _route;
    private readonly PingTracker _pings;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _running;

    private volatile LinkConnection? _open;
    private volatile TcpLossMonitor _lossMonitor = new();
    private Way? _lastWay;

    // The message that did not fit into the last frame.
    private PeerEnvelope? _next;
    private long _dropped;
    private long _wantsAsked;

    internal PeerLink(AgentId peer, PeerConnection peerConnection, LinkSettings settings)
    {
        _peer = peer;
        _connection = peerConnection;
        _settings = settings;
        _queue = Channel.CreateBounded<PeerEnvelope>(
            new BoundedChannelOptions(Capacity) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true },
            _ => Interlocked.Increment(ref _dropped));
        _routes = settings.Routes;
        _route = _routes.To(peer.Text);
        _pings = new PingTracker(settings.Options.PingLimit, MaxPingTimeout, settings.Time);
        _running = RunAsync(_closing.Token);
    }

    /// <summary>The peer's address.</summary>
    internal string Endpoint => _connection.Endpoint;

    /// <summary>How many messages were dropped.</summary>
    internal long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Whether the link is open now.</summary>
    internal bool IsOpen => _open is not null;

    /// <summary>The start of the digest of the peer's trust list at the last ping; 0 if it is unknown.</summary>
    internal ulong TrustDigest { get; private set; }

    /// <summary>
    /// Queues a message. Heartbeats go as datagrams where possible and are not retransmitted, which would hide packet
    /// loss from the failure detector. On a lossy path, consensus messages go by both UDP and TCP, so they may arrive
    /// duplicated and out of order.
    /// </summary>
    internal void Send(PeerEnvelope envelope)
    {
        bool isHeartbeat = envelope.KindCase == Kind.Heartbeat;
        _pings.OnSend();
        if (envelope.Heartbeat is { Echo: 0 })
        {
            _pings.OnHeartbeat();
        }

        int copies = isHeartbeat ? 1 : _lossMonitor.IsLossy && IsUrgent(envelope.KindCase) ? UrgentCopies : 0;
        for (int copy = 0; copy < copies; copy++)
        {
            _open?.SendDatagram(new PeerFrame { Incarnation = Incarnation, Messages = { envelope } });
        }

        if (!isHeartbeat || !_pings.DatagramsArrive || _open is { HasDatagrams: false })
        {
            _queue.Writer.TryWrite(envelope);
        }
    }

    /// <inheritdoc cref="PingTracker.OnHeartbeatAnswered"/>
    internal void OnHeartbeatAnswered() => _pings.OnHeartbeatAnswered();

    /// <summary>Closes the link and discards queued messages.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _connection.Dispose();
        _closing.Dispose();
    }

    private ulong Incarnation => _settings.Self().Incarnation.Sequence;

    // Ballot timeouts derive from datagram round trips, so a message stuck behind a lost TCP segment would be too late.
    private static bool IsUrgent(Kind kind) =>
        kind is Kind.Bid or Kind.Proposal or Kind.Vote or Kind.PreparesCollected or Kind.BallotChanged;

    /// <summary>The backoff before the next connection attempt to an unreachable peer.</summary>
    /// <param name="dialling">How many links are being opened.</param>
    internal static TimeSpan Backoff(TimeSpan unreachableFor, TimeSpan longest, int dialling = 1)
    {
        TimeSpan pause = (unreachableFor / BackoffDivisor) + (Math.Clamp(dialling - 1, 0, MaxSharing) * s_share);
        return pause < MinBackoff ? MinBackoff : pause > longest ? longest : pause;
    }

    /// <summary>
    /// The backoff after a link ended. It doubles after each short-lived link, because two processes of one agent keep
    /// replacing each other's links.
    /// </summary>
    internal static TimeSpan BackoffAfter(TimeSpan lived, TimeSpan lastPause) =>
        lived >= ShortLife ? MinBackoff : 2 * lastPause < ShortLife ? 2 * lastPause : ShortLife;

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        TimeSpan pause = MinBackoff;
        await _settings.IncarnatedAsync(cancellationToken);
        while (true)
        {
            LinkConnection connection = await OpenAsync(cancellationToken);
            long openedAt = _settings.Time.GetTimestamp();
            Log.LinkOpened(_settings.Log, _peer, Endpoint);
            string reason = await FollowPathsAsync(connection, cancellationToken);
            LogLevel level = CertificateMonitor.LevelOf(reason);
            Log.LinkBroken(_settings.Log, level, _peer, Endpoint, reason);
            pause = BackoffAfter(_settings.Time.GetElapsedTime(openedAt), pause);
            await Task.Delay(pause, _settings.Time, cancellationToken);
        }
    }

    // News of another way ends the backoff.
    private async Task<LinkConnection> OpenAsync(CancellationToken cancellationToken)
    {
        long began = _settings.Time.GetTimestamp();
        try
        {
            for (bool isFirst = true; ; isFirst = false)
            {
                Task changed = _route.Changed.Next;
                try
                {
                    return await (isFirst && _lastWay is null
                        ? _connection.LinkAsync(cancellationToken)
                        : _routes.Load.RedialAsync(_connection.LinkAsync, cancellationToken));
                }
                catch (SwarmException e)
                {
                    if (isFirst)
                    {
                        Log.LinkRefused(_settings.Log, _peer, Endpoint, e.Message);
                    }
                }

                _routes.Offers.Want(_route, this, true);
                TimeSpan pause = Backoff(
                    _settings.Time.GetElapsedTime(began), _settings.Options.MaxBackoff, _settings.CountClosed());
                await Task.WhenAll(
                    Task.Delay(MinBackoff, _settings.Time, cancellationToken),
                    Signal.WaitAsync([changed], pause, _settings.Time, cancellationToken));
            }
        }
        finally
        {
            _routes.Offers.Want(_route, this, false);
        }
    }

    // Runs a connection, and each one on a better path that replaces it. Returns why the last one ended.
    private async Task<string> FollowPathsAsync(LinkConnection first, CancellationToken cancellationToken)
    {
        string reason = "";
        for (LinkConnection? next = first; next is not null;)
        {
            await using LinkConnection connection = next;
            PathInUse path = new(connection.Path, takesForwarded: true, Ping);
            _lossMonitor = path.Way == _lastWay ? _lossMonitor : new TcpLossMonitor();
            _lossMonitor.Reset();
            _pings.Reset();
            (_open, _lastWay) = (connection, path.Way);
            _routes.Use(_route, path);
            try
            {
                (reason, next) = await RunConnectionAsync(connection, path, cancellationToken);
            }
            finally
            {
                (_open, TrustDigest) = (null, 0);
                _routes.End(_route, path);
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return reason;
    }

    private async Task<(string Reason, LinkConnection? Next)> RunConnectionAsync(
        LinkConnection connection, PathInUse path, CancellationToken cancellationToken)
    {
        using CertificateMonitor.Registration session =
            _settings.Certificates.Register(connection.Peer!, cancellationToken);
        using CancellationTokenSource broken = CancellationTokenSource.CreateLinkedTokenSource(session.Token);
        using CancellationTokenSource searched = CancellationTokenSource.CreateLinkedTokenSource(session.Token);
        PathSearch<LinkConnection> search = new(_routes, _route, path, () => _route.NearWays(Endpoint), TryLinkAsync);
        Task<LinkConnection?> moving = search.RunAsync(searched.Token);
        Task<string>[] all =
        [
            CatchReasonAsync(() => ReadRepliesAsync(connection, path, broken.Token)),
            CatchReasonAsync(() => WriteFramesAsync(connection, broken.Token)),
            CatchReasonAsync(() => PingAsync(connection, path, broken.Token)),
        ];
        Task<Task<string>> first = Task.WhenAny(all);
        await Task.WhenAny(first, moving);
        await broken.CancelAsync();
        await Task.WhenAll(all);
        searched.CancelAfter(search.IsMoving ? s_handover : TimeSpan.Zero);
        return (session.Reason ?? await await first, await moving);
    }

    private async Task<LinkConnection?> TryLinkAsync(PathStream path, CancellationToken cancellationToken)
    {
        try
        {
            return await _connection.LinkAsync(path.Counted(), cancellationToken);
        }
        catch (SwarmException)
        {
            return null;
        }
    }

    private async Task<string> CatchReasonAsync(Func<Task<string>> part)
    {
        try
        {
            return await part();
        }
        catch (RpcException e)
        {
            return _connection.Explain(e).Message;
        }
        catch (OperationCanceledException)
        {
            return "it was closed here";
        }
    }

    // The peer sends its messages over its own link.
    private async Task<string> ReadRepliesAsync(
        LinkConnection connection, PathInUse path, CancellationToken cancellationToken)
    {
        while (true)
        {
            LinkReply reply = await connection.ReadAsync(cancellationToken);
            if (reply.CallBack.Length > 0 && path.Way.Kind == PathKind.Direct)
            {
                _routes.Hops.CallBack(_peer, path.Way.Next, reply.CallBack);
                continue;
            }

            if (!reply.IsUpdate)
            {
                TrustDigest = reply.TrustDigest;
                _pings.OnReply(connection.IsNewDatagramAcknowledged(reply));
                _routes.Measure(_route, path, new PathHealth(_pings.RoundTrip, IsLossy: _lossMonitor.IsLossy));
            }

            _routes.Offers.Take(path, reply.Offers);
        }
    }

    // All of a member's links may share one detour, so its failure must be noticed before the member is suspected.
    private async Task<string> PingAsync(LinkConnection connection, PathInUse path, CancellationToken cancellationToken)
    {
        Ping();
        TimeSpan interval = _settings.Options.PingDelay / (path.Way.IsRelayed ? 2 : 1);
        using PeriodicTimer pause = new(interval, _settings.Time);
        uint? resent = 0;
        while (await pause.WaitForNextTickAsync(cancellationToken))
        {
            TimeSpan waited = _pings.Waited;
            if (waited < MaxPingTimeout && _routes.Load.IsOverloaded)
            {
                // Answers may be waiting in this process, and more pings or handshakes would only add to its load.
                if (waited == default && _pings.Quiet > MaxPingTimeout)
                {
                    Ping();
                }

                continue;
            }

            if (_pings.HasTimedOut(_lossMonitor.IsLossy))
            {
                break;
            }

            // A busy peer's kernel still acknowledges, so without retransmissions the path is not at fault.
            TcpCounts? counts = connection.Counts;
            _lossMonitor.Sample(counts);
            bool isAcknowledged = counts is not null && counts?.Resent == resent;
            if (waited <= _pings.RoundTrip + (interval / 2))
            {
                resent = counts?.Resent;
            }
            else if (!isAcknowledged)
            {
                _routes.Measure(_route, path, new PathHealth(_pings.RoundTrip, waited, _lossMonitor.IsLossy));
            }
            else
            {
                // So does a dead tunnel, which takes the timeout. The offers are ready by then.
                _routes.Offers.Want(_route, path, true);
            }

            bool isRoutine = isAcknowledged && !path.Way.IsRelayed && _routes.Offers.LastWant <= _wantsAsked;
            if (_pings.IsDue(isRoutine ? _routes.Load.RoutineInterval : default))
            {
                Ping();
            }
        }

        _route.Blame(path.Way, misleads: !path.Health.IsStalled);
        return "it stopped answering pings";
    }

    private void Ping()
    {
        _wantsAsked = _routes.Offers.LastWant;
        _pings.OnPing();
        _queue.Writer.TryWrite(s_ping);
    }

    private async Task<string> WriteFramesAsync(LinkConnection connection, CancellationToken cancellationToken)
    {
        while (_next is not null || await _queue.Reader.WaitToReadAsync(cancellationToken))
        {
            PeerFrame frame = TakeAll();
            if (frame.Asks)
            {
                frame.Wanted.AddRange(connection.Path.Way.IsRelayed ? [] : _routes.Offers.Wanted);
                _pings.OnAsked();
            }

            if (frame.Messages.Count > 0 || frame.Asks)
            {
                await connection.WriteAsync(frame, cancellationToken);
            }
        }

        return "the send queue was closed";
    }

    private PeerFrame TakeAll()
    {
        PeerFrame frame = new() { Incarnation = Incarnation };
        int frameBytes = 0;
        while (TryTake(out PeerEnvelope? next))
        {
            int sizeBytes = next.CalculateSize() + EnvelopeOverheadBytes;
            if (ReferenceEquals(next, s_ping))
            {
                frame.Asks = true;
            }
            else if (sizeBytes > MaxFrameBytes)
            {
                Interlocked.Increment(ref _dropped);
                Log.MessageTooLarge(_settings.Log, _peer, sizeBytes);
            }
            else if (frameBytes + sizeBytes > MaxFrameBytes)
            {
                _next = next;
                break;
            }
            else
            {
                frame.Messages.Add(next);
                frameBytes += sizeBytes;
            }
        }

        return frame;
    }

    private bool TryTake([NotNullWhen(true)] out PeerEnvelope? envelope)
    {
        envelope = _next;
        _next = null;
        return envelope is not null || _queue.Reader.TryRead(out envelope);
    }
}
