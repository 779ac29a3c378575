using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swarm.Nats.Adapters;
using Swarm.Nats.Protocol;
using Official = NATS.Client.Core;
using OfficialJS = NATS.Client.JetStream;

namespace Swarm.Nats;

/// <summary>
/// A connection to a NATS server, shared by the whole process. After a connection loss it reconnects and resumes its
/// subscriptions; messages published meanwhile wait in a bounded buffer.
/// </summary>
[Obsolete("Use NATS.Client.Core.NatsConnection.", DiagnosticId = "SWARM0001")]
public sealed class NatsConnection : IAsyncDisposable
{
    private const int EventCapacity = 64;
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(2);
    private static readonly SearchValues<char> NotInSubjects = SearchValues.Create(" \t\r\n\0");

    private readonly ConcurrentDictionary<Subscription, bool> _subscriptions = new();
    private readonly Channel<NatsEvent> _events = Channel.CreateBounded<NatsEvent>(
        new BoundedChannelOptions(EventCapacity) { FullMode = BoundedChannelFullMode.DropOldest });

    private readonly ClientErrors _errors = new();
    private readonly ClientOptions _options;
    private readonly ILogger _log;
    private int _failedAttempts;
    private int _started;
    private int _disposed;

    /// <summary>Creates a connection; <see cref="ConnectAsync"/> opens it.</summary>
    /// <param name="opts">The connection options.</param>
    /// <exception cref="NatsException">An address is invalid.</exception>
    public NatsConnection(NatsOpts opts)
    {
        Opts = opts;
        _log = opts.LoggerFactory.CreateLogger<NatsConnection>();
        _options = new ClientOptions(opts);
        Outbox = new Outbox(opts);
        Client = _options.CreateClient(_errors);
        JetStream = new OfficialJS.NatsJSContext(Client);
        Client.ConnectionOpened += (_, _) => HandleAsync(OnOpened);
        Client.ConnectionDisconnected += (_, _) => IsDisposed ? ValueTask.CompletedTask : OnDisconnectedAsync();
        Client.ReconnectFailed += (_, failed) =>
            HandleAsync(
                () => Report(new NatsEvent.ReconnectFailed(++_failedAttempts, _errors.Take() ?? failed.Message)));
        Client.ServerError += (_, error) => HandleAsync(() => Report(new NatsEvent.ServerError(error.Error)));
        Client.LameDuckModeActivated += (_, _) => HandleAsync(() => Report(new NatsEvent.LameDuckModeActivated()));
    }

    /// <summary>The connection's options.</summary>
    public NatsOpts Opts { get; }

    /// <summary>The connection's state.</summary>
    public NatsConnectionState ConnectionState => Client.ConnectionState switch
    {
        _ when IsDisposed => NatsConnectionState.Closed,
        Official.NatsConnectionState.Connecting => NatsConnectionState.Connecting,
        Official.NatsConnectionState.Open => NatsConnectionState.Open,
        Official.NatsConnectionState.Reconnecting => NatsConnectionState.Reconnecting,
        _ => NatsConnectionState.Closed,
    };

    /// <summary>The server of the current or last connection; null before the first.</summary>
    public ServerInfo? ServerInfo => Client.ServerInfo is { } info ? ServerInfo.Of(info) : null;

    /// <summary>Connection events, for a single reader. The newest 64 are kept.</summary>
    public ChannelReader<NatsEvent> Events => _events.Reader;

    internal Official.NatsConnection Client { get; }

    internal OfficialJS.NatsJSContext JetStream { get; }

    internal Outbox Outbox { get; }

    private bool IsDisposed => Volatile.Read(ref _disposed) == 1;

    /// <summary>Opens the connection, trying each address once.</summary>
    /// <exception cref="NatsException">No address responded, or the server rejected the client.</exception>
    public async ValueTask ConnectAsync(CancellationToken ct)
    {
        if (Interlocked.Exchange(ref _started, 1) == 1)
        {
            return;
        }

        var isOpen = false;
        try
        {
            Task opened = Outbox.Opened;
            await OpenAsync(_options.Count, ct).ConfigureAwait(false);
            await opened.WaitAsync(ct).ConfigureAwait(false);
            isOpen = true;
        }
        finally
        {
            Volatile.Write(ref _started, isOpen ? 1 : 0);
        }
    }

    /// <summary>Publishes a message with at-most-once delivery.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="subject">The subject.</param>
    /// <param name="data">The payload; its buffer may be reused once the call has completed.</param>
    /// <param name="ct">Cancels the wait for space in the write buffer.</param>
    /// <returns>A task that completes when the message is in the write buffer.</returns>
    /// <exception cref="NatsException">The subject is malformed or the message is too large.</exception>
    public ValueTask PublishAsync<T>(string subject, T data, CancellationToken ct) =>
        PublishAsync(subject, data, headers: null, replyTo: null, ct);

    /// <summary>Publishes a message with headers or a reply subject.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="subject">The subject.</param>
    /// <param name="data">The payload; its buffer may be reused once the call has completed.</param>
    /// <param name="headers">The headers, or null.</param>
    /// <param name="replyTo">The reply subject, or null.</param>
    /// <param name="ct">Cancels the wait for space in the write buffer.</param>
    /// <returns>A task that completes when the message is in the write buffer.</returns>
    /// <exception cref="NatsException">A subject is malformed or the message is too large.</exception>
    public ValueTask PublishAsync<T>(
        string subject, T data, NatsHeaders? headers, string? replyTo, CancellationToken ct)
    {
        if (replyTo is not null)
        {
            RequireSubject(replyTo);
        }

        // The payload may stay in the buffer after the call returns, so it is copied.
        byte[] payload = Prepare(subject, data, headers).ToArray();
        Official.NatsHeaders? converted = Conversions.ToOfficial(headers);
        return Outbox.PublishAsync(
            token => Client.PublishAsync(subject, payload, converted, replyTo, cancellationToken: token),
            subject.Length + Conversions.SizeOf(headers) + payload.Length,
            ct);
    }

    /// <summary>Subscribes immediately; the request is queued for the server when this returns.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="subject">The subject; may have wildcards.</param>
    /// <param name="queueGroup">A queue group, whose members share the messages; null to receive all.</param>
    /// <param name="ct">Cancels the call.</param>
    public ValueTask<NatsSub<T>> SubscribeCoreAsync<T>(string subject, string? queueGroup, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        RequireSubject(subject);
        if (queueGroup is not null)
        {
            RequireSubject(queueGroup);
        }

        return new ValueTask<NatsSub<T>>(new NatsSub<T>(this, subject, queueGroup));
    }

    /// <summary>Subscribes when enumeration starts, and unsubscribes when it ends.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="subject">The subject; may have wildcards.</param>
    /// <param name="queueGroup">A queue group, whose members share the messages; null to receive all.</param>
    /// <param name="ct">Ends the subscription.</param>
    public async IAsyncEnumerable<NatsMsg<T>> SubscribeAsync<T>(
        string subject, string? queueGroup, [EnumeratorCancellation] CancellationToken ct)
    {
        NatsSub<T> sub = await SubscribeCoreAsync<T>(subject, queueGroup, ct).ConfigureAwait(false);
        await using (sub.ConfigureAwait(false))
        {
            await foreach (NatsMsg<T> msg in sub.ReadAllAsync(ct).ConfigureAwait(false))
            {
                yield return msg;
            }
        }
    }

    /// <summary>Sends a request and waits up to <see cref="NatsOpts.RequestTimeout"/> for one reply.</summary>
    /// <exception cref="NatsNoRespondersException">The subject has no subscribers.</exception>
    /// <exception cref="NatsNoReplyException">The request timed out.</exception>
    /// <exception cref="NatsConnectionLostException">The connection was lost before the reply arrived.</exception>
    public ValueTask<NatsMsg<TReply>> RequestAsync<TRequest, TReply>(
        string subject, TRequest data, CancellationToken ct) =>
        RequestAsync<TRequest, TReply>(subject, data, headers: null, Opts.RequestTimeout, ct);

    /// <summary>Sends a request with headers and its own timeout, and waits for one reply.</summary>
    /// <exception cref="NatsException">As for the shorter overload.</exception>
    public async ValueTask<NatsMsg<TReply>> RequestAsync<TRequest, TReply>(
        string subject, TRequest data, NatsHeaders? headers, TimeSpan timeout, CancellationToken ct)
    {
        NatsSerializers.Require<TReply>();
        ReadOnlyMemory<byte> payload = Prepare(subject, data, headers);
        Official.NatsHeaders? converted = Conversions.ToOfficial(headers);
        Official.NatsMsg<byte[]> reply = await Outbox.RequestAsync(
            token => Client.RequestAsync<ReadOnlyMemory<byte>, byte[]>(
                subject, payload, converted, cancellationToken: token),
            timeout,
            ct).ConfigureAwait(false);
        if (reply.Error is { } malformed)
        {
            throw new NatsException($"the reply to {subject} cannot be read: {malformed.Message}", malformed);
        }

        return new NatsMsg<TReply>(
            reply.Subject,
            reply.ReplyTo,
            reply.Size - reply.Subject.Length - (reply.ReplyTo?.Length ?? 0),
            reply.Headers is null ? null : Conversions.ToHeaders(reply.Headers),
            NatsSerializers.Read<TReply>(new ReadOnlySequence<byte>(reply.Data ?? [])),
            this);
    }

    /// <summary>Pings the server. When this returns, everything published before has reached it.</summary>
    /// <returns>The round-trip time.</returns>
    /// <exception cref="NatsConnectionLostException">There is no connection, or it was lost meanwhile.</exception>
    public async ValueTask<TimeSpan> PingAsync(CancellationToken ct)
    {
        long start = Opts.TimeProvider.GetTimestamp();
        if (ConnectionState != NatsConnectionState.Open)
        {
            throw new NatsConnectionLostException("it is down now");
        }

        await PingCoreAsync(Timeout.InfiniteTimeSpan, ct).ConfigureAwait(false);
        return Opts.TimeProvider.GetElapsedTime(start);
    }

    /// <summary>Creates a unique subject under the connection's inbox prefix.</summary>
    public string NewInbox() => $"{Opts.InboxPrefix}.{Guid.NewGuid():N}";

    /// <summary>Flushes pending writes for at most two seconds, and closes the connection permanently.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }

        if (Client.ConnectionState == Official.NatsConnectionState.Open)
        {
            await DrainAsync().ConfigureAwait(false);
        }

        await Outbox.DisposeAsync().ConfigureAwait(false);
        await Client.DisposeAsync().ConfigureAwait(false);
        foreach (Subscription subscription in _subscriptions.Keys)
        {
            subscription.OnClosed();
        }

        _events.Writer.TryComplete();
    }

    /// <summary>Checks that a message can be sent, and returns its payload as bytes.</summary>
    internal ReadOnlyMemory<byte> Prepare<T>(string subject, T data, NatsHeaders? headers)
    {
        ObjectDisposedException.ThrowIf(IsDisposed, this);
        RequireSubject(subject);
        RequireStarted();
        ReadOnlyMemory<byte> payload = NatsSerializers.Write(data);
        int sizeBytes = Conversions.SizeOf(headers) + payload.Length;
        int limitBytes = Client.ServerInfo?.MaxPayload ?? int.MaxValue;
        return sizeBytes <= limitBytes ? payload : throw new NatsPayloadTooLargeException(sizeBytes, limitBytes);
    }

    /// <summary>Sends an empty message without waiting; it may be lost.</summary>
    internal void TryPublish(string subject) =>
        Outbox.Post(token => Client.PublishAsync(subject, cancellationToken: token));

    internal void Add(Subscription subscription)
    {
        _subscriptions[subscription] = true;
        Outbox.Post(token => Client.AddSubAsync(subscription, token));
    }

    internal void Remove(Subscription subscription)
    {
        if (_subscriptions.TryRemove(subscription, out _))
        {
            Outbox.Post(token => new ValueTask(subscription.DisposeAsync().AsTask().WaitAsync(token)));
            subscription.OnClosed();
        }
    }

    internal void Report(NatsEvent happened)
    {
        _events.Writer.TryWrite(happened);
        Log.Event(_log, happened);
    }

    private static void RequireSubject(string subject)
    {
        if (subject.Length == 0 || subject.AsSpan().ContainsAny(NotInSubjects))
        {
            throw new NatsException(
                $"a subject must not be empty or contain spaces or line breaks: \"{subject.Trim()}\"");
        }
    }

    private void RequireStarted()
    {
        if (Volatile.Read(ref _started) == 0)
        {
            throw new NatsException("the connection was never opened: call ConnectAsync first");
        }
    }

    // The client moves on to the next address if TCP fails, but not if the handshake does.
    private async Task OpenAsync(int attempts, CancellationToken ct)
    {
        try
        {
            await Client.ConnectAsync().AsTask().WaitAsync(ct).ConfigureAwait(false);
        }
        catch (Official.NatsException e) when (attempts > 1 && e.InnerException is not null)
        {
            await OpenAsync(attempts - 1, ct).ConfigureAwait(false);
        }
        catch (Official.NatsException e)
        {
            throw Conversions.ToConnectError(e, _options.Current, _errors.Take());
        }
    }

    // The client raises its events one at a time and in order.
    private ValueTask HandleAsync(Action handler)
    {
        if (!IsDisposed)
        {
            handler();
        }

        return ValueTask.CompletedTask;
    }

    private void OnOpened()
    {
        _failedAttempts = 0;
        _errors.Take();
        Report(new NatsEvent.Connected(ServerInfo!));
        Outbox.OnOpened();
    }

    private async ValueTask OnDisconnectedAsync()
    {
        Task failing = Outbox.OnDisconnectedAsync();
        foreach (Subscription subscription in _subscriptions.Keys)
        {
            subscription.OnConnectionLost();
        }

        Report(new NatsEvent.Disconnected(_errors.Take() ?? "the socket was closed"));
        await failing.ConfigureAwait(false);
    }

    // The client pools its pings, so one that is still queued is abandoned rather than canceled.
    private ValueTask<TimeSpan> PingCoreAsync(TimeSpan timeout, CancellationToken ct) => Outbox.RequestAsync(
        token =>
            new ValueTask<TimeSpan>(Client.PingAsync(CancellationToken.None).AsTask().WaitAsync(token)), timeout, ct);

    private async Task DrainAsync()
    {
        try
        {
            await PingCoreAsync(DrainTimeout, CancellationToken.None).ConfigureAwait(false);
        }
        catch (NatsException)
        {
            Log.NotDrained(_log, Outbox.WaitingBytes);
        }
    }
}
