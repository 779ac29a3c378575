using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using NATS.Client.JetStream;
using Polly;
using Polly.Retry;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>The agent's NATS connection: its options, and the time limits and retries of its requests.</summary>
/// <remarks>
/// The client alone would let a request wait without limit while disconnected, reorder the waiting requests, and keep
/// waiting for replies that were lost with a socket. <see cref="SendAsync"/> prevents all three.
/// </remarks>
internal sealed class BrokerConnection : IAsyncDisposable
{
    /// <summary>
    /// How long a request to the JetStream API may take; a busy broker is slower there than at appends.
    /// </summary>
    internal static readonly TimeSpan ApiTimeout = TimeSpan.FromSeconds(20);

    // The first attempt of a query gets an eighth of its time limit.
    private const int FirstShare = 8;

    private static readonly TimeSpan s_drainTimeout = TimeSpan.FromSeconds(2);

    // Whether to publish again is the caller's decision, so "no responders" is reported at once.
    private static readonly NatsJSPubOpts s_once =
        new() { RetryAttempts = 1, RetryWaitBetweenAttempts = TimeSpan.Zero };

    private readonly BrokerAddresses _addresses;
    private readonly BrokerSockets _sockets;
    private readonly ClientErrors _errors = new();
    private readonly SemaphoreSlim _order = new(1);
    private readonly Lock _gate = new();
    private readonly ResiliencePipeline _whileReloading;
    private readonly ResiliencePipeline _onceMore;
    private volatile Session _session = new();
    private volatile bool _disposed;
    private int _failedAttempts;

    /// <summary>Prepares a connection; <see cref="ConnectAsync"/> opens it.</summary>
    /// <param name="broker">The broker.</param>
    /// <param name="self">The agent, whose grants name its inbox.</param>
    /// <param name="log">Where connection events go.</param>
    /// <param name="time">The clock of every request's time limit.</param>
    /// <param name="adjust">Changes the client's options.</param>
    /// <exception cref="SwarmException">An address is malformed.</exception>
    internal BrokerConnection(
        BrokerAccess broker, AgentId self, ILogger log, TimeProvider time, Func<NatsOpts, NatsOpts>? adjust = null)
    {
        Logger = log;
        Time = time;
        _addresses = new BrokerAddresses(broker.Url, broker.Token) { Moving = broker.CurrentUrls };
        _sockets = new BrokerSockets(broker.Dialer);
        NatsOpts opts = OptionsOf(broker, self);
        Client = new NatsConnection(adjust?.Invoke(opts) ?? opts)
        {
            OnConnectingAsync = chosen => new(_addresses.Next(chosen)),
        };
        Client.ConnectionOpened += (_, _) => HandleAsync(OnOpened);
        Client.ConnectionDisconnected += (_, _) => OnDisconnectedAsync();
        Client.ReconnectFailed += (_, failed) =>
            HandleAsync(() => Log.ReconnectFailed(log, ++_failedAttempts, $"{failed.Message}: {_errors.Take()}"));
        Client.ServerError += (_, error) => HandleAsync(() => Log.ServerError(log, error.Error));
        Client.LameDuckModeActivated += (_, _) => HandleAsync(() => Log.LameDuck(log));
        JetStream = new NatsJSContext(Client);

        // About 5 s in all.
        _whileReloading = new ResiliencePipelineBuilder { TimeProvider = time }.AddRetry(new RetryStrategyOptions
        {
            ShouldHandle = attempt => new(BrokerErrors.IsReloading(attempt.Outcome.Exception)),
            BackoffType = DelayBackoffType.Exponential,
            Delay = TimeSpan.FromMilliseconds(20),
            MaxDelay = TimeSpan.FromMilliseconds(100),
            MaxRetryAttempts = 52,
        }).Build();
        _onceMore = new ResiliencePipelineBuilder { TimeProvider = time }.AddRetry(new RetryStrategyOptions
        {
            ShouldHandle = attempt => new(attempt.Outcome.Exception is NatsNoReplyException),
            Delay = TimeSpan.Zero,
            MaxRetryAttempts = 1,
        }).Build();
    }

    /// <summary>The client. Its requests have no time limit of their own: make them through this class.</summary>
    internal NatsConnection Client { get; }

    /// <summary>JetStream on <see cref="Client"/>.</summary>
    internal NatsJSContext JetStream { get; }

    /// <summary>Where connection events go.</summary>
    internal ILogger Logger { get; }

    /// <summary>The clock of every time limit.</summary>
    internal TimeProvider Time { get; }

    /// <summary>Whether the broker is connected now.</summary>
    internal bool IsOpen => !_disposed && Client.ConnectionState == NatsConnectionState.Open;

    /// <summary>Whether the server of the current or last connection belongs to a cluster.</summary>
    internal bool IsClustered => Client.ServerInfo?.Cluster is { Length: > 0 };

    /// <summary>The socket of the current or last connection.</summary>
    internal System.Net.Sockets.Socket? Socket => _sockets.Newest;

    /// <summary>Canceled when the current connection is lost or, while there is none, the next.</summary>
    internal CancellationToken Lost => _session.Lost.Token;

    /// <summary>Tries each address. Once open, the client reconnects by itself.</summary>
    /// <exception cref="NatsException">No address answered, or the broker refused the agent.</exception>
    internal async Task ConnectAsync(CancellationToken cancellationToken)
    {
        // The client moves on to the next address if TCP fails, but not if the handshake does.
        ResiliencePipeline eachAddress = _addresses.Count == 1
            ? ResiliencePipeline.Empty
            : new ResiliencePipelineBuilder { TimeProvider = Time }.AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = attempt => new(attempt.Outcome.Exception is NatsException { InnerException: not null }),
                Delay = TimeSpan.Zero,
                MaxRetryAttempts = _addresses.Count - 1,
            }).Build();
        try
        {
            await eachAddress.ExecuteAsync(
                async token => await Client.ConnectAsync().AsTask().WaitAsync(token), cancellationToken);
        }
        catch (NatsException e)
        {
            throw new NatsException((e.InnerException is null ? _errors.Take() : null) ?? ClientErrors.CauseOf(e), e);
        }
    }

    /// <summary>Publishes to a stream, once. Overlapping calls reach the broker in the order of the calls.</summary>
    /// <returns>The sequence of the message, or of the earlier one with the same id.</returns>
    /// <exception cref="NatsJSApiException">The stream refused the message.</exception>
    /// <exception cref="NatsPayloadTooLargeException">It was not sent.</exception>
    /// <exception cref="NatsException">Any other: it may or may not be stored.</exception>
    internal async ValueTask<ulong> PublishAsync(
        string subject, ReadOnlyMemory<byte> data, string? id, TimeSpan timeout, CancellationToken cancellationToken)
    {
        NatsJSPubOpts opts = id is null ? s_once : s_once with { MsgId = id };
        return await SendAsync(
            token => JetStream.PublishAsync(subject, data, opts: opts, cancellationToken: token),
            timeout,
            cancellationToken) switch
        {
            { Error: { } refusal } => throw new NatsJSApiException(refusal),
            { Seq: > 0 } ack => ack.Seq,
            _ => throw new NatsException($"the reply to a publish on {subject} did not come from a stream"),
        };
    }

    /// <summary>Makes an API request that must not be carried out twice.</summary>
    /// <exception cref="NatsException">The broker refused, or did not reply.</exception>
    internal ValueTask<T> ChangeAsync<T>(
        Func<CancellationToken, ValueTask<T>> request, CancellationToken cancellationToken, TimeSpan? timeout = null) =>
        _whileReloading.ExecuteAsync(token => SendAsync(request, timeout ?? ApiTimeout, token), cancellationToken);

    /// <summary>Makes an idempotent API request, and repeats it once if no reply comes early on.</summary>
    /// <remarks>A server that reloads its configuration silently drops requests between accounts.</remarks>
    /// <exception cref="NatsException">The broker refused, or did not reply.</exception>
    internal ValueTask<T> QueryAsync<T>(
        Func<CancellationToken, ValueTask<T>> request, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        TimeSpan first = (timeout ?? ApiTimeout) / FirstShare;
        return _whileReloading.ExecuteAsync(
            outer =>
            {
                int attempts = 0;
                return _onceMore.ExecuteAsync(
                    token => SendAsync(request, attempts++ == 0 ? first : first * (FirstShare - 1), token), outer);
            },
            cancellationToken);
    }

    /// <summary>
    /// Runs an exchange that starts with <see cref="ChangeAsync"/>, and repeats it once if a reply never comes.
    /// Unlike <see cref="QueryAsync"/>, it does not overlap an attempt that is merely slow.
    /// </summary>
    /// <exception cref="NatsException">The broker refused, or did not reply.</exception>
    internal ValueTask<T> RepeatIfLostAsync<T>(
        Func<CancellationToken, ValueTask<T>> exchange, CancellationToken cancellationToken) =>
        _onceMore.ExecuteAsync(exchange, cancellationToken);

    /// <summary>
    /// Starts a request when the connection is open and all earlier ones have started, and awaits it.
    /// </summary>
    /// <exception cref="NatsNoReplyException">The time limit passed.</exception>
    /// <exception cref="NatsException">The connection was lost or closed before the reply came.</exception>
    internal async ValueTask<T> SendAsync<T>(
        Func<CancellationToken, ValueTask<T>> request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Session session = _session;
        using CancellationTokenSource deadline = new(timeout, Time);
        using CancellationTokenSource any =
            CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, session.Lost.Token, cancellationToken);
        try
        {
            ValueTask<T> reply;
            await _order.WaitAsync(any.Token);
            try
            {
                await session.Opened.Task.WaitAsync(any.Token);
                reply = request(any.Token);
            }
            finally
            {
                _order.Release();
            }

            return await reply;
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw deadline.IsCancellationRequested
                ? new NatsNoReplyException()
                : new NatsException("the connection to the broker was lost before the reply came", e);
        }
    }

    /// <summary>Gives buffered messages two seconds to reach the broker, and closes the connection.</summary>
    public async ValueTask DisposeAsync()
    {
        bool wasOpen;
        lock (_gate)
        {
            if (_disposed)
            {
                return;
            }

            wasOpen = IsOpen;
            _disposed = true;
        }

        try
        {
            if (wasOpen)
            {
                await Client.PingAsync().AsTask().WaitAsync(s_drainTimeout, Time);
            }
        }
        catch (Exception e) when (e is TimeoutException or NatsException or OperationCanceledException)
        {
            Log.NotDrained(Logger);
        }

        await _session.Lost.CancelAsync();
        await Client.DisposeAsync();
    }

    /// <summary>Ends loops that would otherwise retry for ever.</summary>
    internal void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_disposed, this);

    private NatsOpts OptionsOf(BrokerAccess broker, AgentId self) => new()
    {
        Url = _addresses.Url,
        NoRandomize = true,
        Name = self.Text,
        InboxPrefix = BrokerPermissions.InboxOf(self),
        AuthOpts = _addresses.Auth,
        TlsOpts = new NatsTlsOpts
        {
            // "Auto" would require TLS as soon as there is a client certificate. "Prefer" does for tls:// addresses.
            Mode = broker is { Host: null, CurrentUrls: null } ? TlsMode.Prefer : TlsMode.Require,
            ConfigureClientAuthentication = broker.Secure,
        },
        SocketConnectionFactory = _sockets,
        LoggerFactory = _errors,
        ConnectTimeout = TimeSpan.FromSeconds(5),
        RequestTimeout = Timeout.InfiniteTimeSpan,
        CommandTimeout = ApiTimeout,
        PingInterval = TimeSpan.FromSeconds(10),
        ReconnectWaitMin = TimeSpan.FromMilliseconds(25),
        ReconnectWaitMax = TimeSpan.FromMilliseconds(1500),
        ReconnectJitter = TimeSpan.FromMilliseconds(50),

        // An agent with a renewed key is refused until the broker has reloaded its users.
        IgnoreAuthErrorAbort = true,
        WriterBufferSize = 1024 * 1024,
    };

    // The client raises its events one at a time and in order.
    private ValueTask HandleAsync(Action handler)
    {
        lock (_gate)
        {
            if (!_disposed)
            {
                handler();
            }
        }

        return ValueTask.CompletedTask;
    }

    private void OnOpened()
    {
        _failedAttempts = 0;
        _sockets.OnOpened();
        _errors.Take();
        Log.Connected(Logger, Client.ServerInfo?.Name, Client.ServerInfo?.Version);
        if (BrokerAdvisory.For(Client.ServerInfo?.Version) is { } advisory)
        {
            Log.Advisory(Logger, advisory);
        }

        _session.Opened.TrySetResult();
    }

    private async ValueTask OnDisconnectedAsync()
    {
        Session ended = _session;
        await HandleAsync(() =>
        {
            Log.Disconnected(Logger, _errors.Take() ?? "the socket was closed");
            _session = new Session();
        });
        await ended.Lost.CancelAsync();
    }

    /// <summary>One connection to a server, from the loss of the previous one until its own.</summary>
    private sealed class Session
    {
        internal TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Never disposed: it has no timer, and requests may still link to it.
        internal CancellationTokenSource Lost { get; } = new();
    }
}
