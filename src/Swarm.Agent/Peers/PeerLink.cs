using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Grpc.Core;
using Polly;
using Polly.Retry;
using Swarm.Agent.Identity;
using Swarm.Agent.Lines;
using Swarm.Protocol.V1;
using Kind = Swarm.Protocol.V1.PeerEnvelope.KindOneofCase;

namespace Swarm.Agent.Peers;

/// <summary>
/// The outgoing message queue to one peer, over a connection that is reopened whenever it breaks. Sending never blocks:
/// a full queue drops its oldest message, because the protocol retransmits what matters. Queued messages are batched
/// into one frame.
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
    private const int PauseShare = 8;
    private static readonly TimeSpan LongestPing = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);

    // Shorter than the life of a link that times out, so that a link on a poor path is reopened immediately.
    private static readonly TimeSpan Brief = TimeSpan.FromSeconds(2);

    // A queue marker that requests a ping.
    private static readonly PeerEnvelope s_question = new();

    private readonly AgentId _peer;
    private readonly PeerDoor _door;
    private readonly LinkSettings _settings;
    private readonly Channel<PeerEnvelope> _queue;
    private readonly ResiliencePipeline _opening;
    private readonly LinkPulse _pulse;
    private readonly LineQuality _line = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _running;

    private volatile LinkConnection? _open;

    // The message that did not fit into the last frame.
    private PeerEnvelope? _next;
    private long _dropped;
    private long _awaySince;
    private bool _complained;

    internal PeerLink(AgentId peer, PeerDoor door, LinkSettings settings)
    {
        _peer = peer;
        _door = door;
        _settings = settings;
        _queue = Channel.CreateBounded<PeerEnvelope>(
            new BoundedChannelOptions(Capacity) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true },
            _ => Interlocked.Increment(ref _dropped));
        _opening = MakeOpening();
        _pulse = new LinkPulse(settings.Options.PingLimit, LongestPing, settings.Time);
        _running = RunAsync(_closing.Token);
    }

    /// <summary>The peer's address.</summary>
    internal string Endpoint => _door.Endpoint;

    /// <summary>How many messages were dropped.</summary>
    internal long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Whether the link is open now.</summary>
    internal bool IsOpen => _open is not null;

    /// <summary>
    /// Queues a message. Heartbeats go as datagrams where possible and are not retransmitted, which would hide packet
    /// loss from the failure detector. On a lossy path, consensus messages go by both UDP and TCP, so they may arrive
    /// duplicated and out of order.
    /// </summary>
    internal void Send(PeerEnvelope envelope)
    {
        _pulse.Speak();
        bool isSign = envelope.KindCase == Kind.Heartbeat;
        int copies = isSign ? 1 : _line.IsLossy && IsUrgent(envelope.KindCase) ? UrgentCopies : 0;
        for (int copy = 0; copy < copies; copy++)
        {
            _open?.Signal(new PeerFrame { Incarnation = Incarnation, Messages = { envelope } });
        }

        if (!isSign || !_pulse.AreSignsHeard)
        {
            _queue.Writer.TryWrite(envelope);
        }
    }

    /// <summary>Closes the link and discards queued messages.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _door.Dispose();
        _closing.Dispose();
    }

    private ulong Incarnation => _settings.Self().Incarnation.Sequence;

    // Ballot timeouts derive from datagram round trips, so a message stuck behind a lost TCP segment would be too late.
    private static bool IsUrgent(Kind kind) =>
        kind is Kind.Bid or Kind.Proposal or Kind.Vote or Kind.PreparesCollected or Kind.BallotChanged;

    private ResiliencePipeline MakeOpening() =>
        new ResiliencePipelineBuilder { TimeProvider = _settings.Time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<SwarmException>(),
                MaxRetryAttempts = int.MaxValue,
                DelayGenerator = _ =>
                    new(Pause(_settings.Time.GetElapsedTime(_awaySince), _settings.Options.MaxBackoff)),
            })
            .Build();

    /// <summary>The backoff before the next connection attempt to an unreachable peer.</summary>
    internal static TimeSpan Pause(TimeSpan away, TimeSpan longest)
    {
        TimeSpan pause = away / PauseShare;
        return pause < FirstPause ? FirstPause : pause > longest ? longest : pause;
    }

    /// <summary>
    /// The backoff after a link ended. It doubles after each short-lived link, because two processes of one agent keep
    /// replacing each other's links.
    /// </summary>
    internal static TimeSpan PauseAfter(TimeSpan lived, TimeSpan lastPause) =>
        lived >= Brief ? FirstPause : 2 * lastPause < Brief ? 2 * lastPause : Brief;

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        TimeSpan pause = FirstPause;
        await _settings.IncarnatedAsync(cancellationToken);
        while (true)
        {
            _awaySince = _settings.Time.GetTimestamp();
            await using LinkConnection connection = await _opening.ExecuteAsync(
                async stop => await OpenAsync(stop), cancellationToken);
            _complained = false;
            _open = connection;
            long openedAt = _settings.Time.GetTimestamp();
            Log.LinkOpened(_settings.Log, _peer, Endpoint);
            string reason = await CarryAsync(connection, cancellationToken);
            _open = null;
            Log.LinkBroken(_settings.Log, _peer, Endpoint, reason);
            pause = PauseAfter(_settings.Time.GetElapsedTime(openedAt), pause);
            await Task.Delay(pause, _settings.Time, cancellationToken);
        }
    }

    private async Task<LinkConnection> OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _door.LinkAsync(cancellationToken);
        }
        catch (SwarmException e) when (!_complained)
        {
            _complained = true;
            Log.LinkRefused(_settings.Log, _peer, Endpoint, e.Message);
            throw;
        }
    }

    private async Task<string> CarryAsync(LinkConnection connection, CancellationToken cancellationToken)
    {
        using CertificateWatch.Watched watched =
            _settings.Certificates.Begin(connection.Peer!, cancellationToken);
        using CancellationTokenSource broken = CancellationTokenSource.CreateLinkedTokenSource(watched.Token);
        Task<string>[] all =
        [
            ExplainedAsync(() => ListenAsync(connection, broken.Token)),
            ExplainedAsync(() => SpeakAsync(connection, broken.Token)),
            ExplainedAsync(() => AskAsync(connection, broken.Token)),
        ];
        Task<string> first = await Task.WhenAny(all);
        await broken.CancelAsync();
        await Task.WhenAll(all);
        cancellationToken.ThrowIfCancellationRequested();
        return watched.Reason ?? await first;
    }

    private async Task<string> ExplainedAsync(Func<Task<string>> part)
    {
        try
        {
            return await part();
        }
        catch (RpcException e)
        {
            return _door.Explain(e).Message;
        }
        catch (OperationCanceledException)
        {
            return "it was closed here";
        }
    }

    // The peer sends messages over its own link. This one carries only its ping replies and refusals.
    private async Task<string> ListenAsync(LinkConnection connection, CancellationToken cancellationToken)
    {
        while (true)
        {
            _pulse.Hear(connection.IsSignHeard(await connection.ReadAsync(cancellationToken)));
        }
    }

    private async Task<string> AskAsync(LinkConnection connection, CancellationToken cancellationToken)
    {
        _line.Begin();
        _pulse.Begin();
        using PeriodicTimer pause = new(_settings.Options.PingDelay, _settings.Time);
        while (await pause.WaitForNextTickAsync(cancellationToken) && !_pulse.IsLost(_line.IsLossy))
        {
            _line.Look(connection.Counts);
            if (_pulse.IsDue)
            {
                _pulse.Ask();
                _queue.Writer.TryWrite(s_question);
            }
        }

        return "it stopped answering pings";
    }

    private async Task<string> SpeakAsync(LinkConnection connection, CancellationToken cancellationToken)
    {
        while (_next is not null || await _queue.Reader.WaitToReadAsync(cancellationToken))
        {
            PeerFrame frame = TakeAll();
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
            if (ReferenceEquals(next, s_question))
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
