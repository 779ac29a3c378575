using Microsoft.Extensions.Logging;

namespace Swarm.Nats.JetStream;

/// <summary>
/// Reads a stream in order, each message once. After a gap, a lost connection or missed heartbeats, it recreates the
/// consumer after the last sequence read.
/// </summary>
internal sealed class OrderedFeed<T>(NatsJSContext context, string stream, NatsJSOrderedConsumerOpts opts)
    : IAsyncDisposable
{
    private static readonly TimeSpan InactiveThreshold = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    // The request timeout grows from 0.5 s to 20 s, because a leaderless stream never replies and a busy one replies
    // late.
    private const int PausesToAnswer = 10;

    private readonly ILogger _log = context.Connection.Opts.LoggerFactory.CreateLogger<NatsJSOrderedConsumer>();
    private PullFeed<T>? _feed;
    private string _consumer = "";
    private ulong _lastDelivery;
    private ulong _lastSequence;

    /// <summary>Creates the first consumer and returns its number of pending messages.</summary>
    /// <exception cref="NatsException">The stream does not exist, or the broker does not reply.</exception>
    internal ValueTask<ulong> OpenAsync(CancellationToken ct) => CreateAsync(context, ct);

    /// <summary>The next message, across reconnects.</summary>
    /// <exception cref="NatsJSException">The stream is gone, or has lost messages that were read.</exception>
    /// <exception cref="ObjectDisposedException">The connection was closed.</exception>
    internal async ValueTask<NatsJSMsg<T>> NextAsync(CancellationToken ct)
    {
        while (true)
        {
            PullItem<T> item = await _feed!.NextAsync(ct).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(item.Status == PullItem<T>.Closed, context.Connection);
            if (item.IsMessage && item.Msg.Metadata.Sequence.Consumer == _lastDelivery + 1)
            {
                _lastDelivery++;
                _lastSequence = item.Msg.Metadata.Sequence.Stream;
                return item.Msg;
            }

            string reason = item.IsMessage ? "a gap in its deliveries" : $"{item.Text} ({item.Status})";
            await RecreateAsync(reason, ct).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_feed is not null)
        {
            await DropAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask RecreateAsync(string reason, CancellationToken ct)
    {
        Log.ConsumerRecreated(_log, _consumer, _lastSequence, reason);
        TimeSpan pause = FirstPause;
        while (true)
        {
            await DropAsync().ConfigureAwait(false);
            try
            {
                NatsJSContext asked = context.Within(pause * PausesToAnswer);
                await RequireNothingLostAsync(asked, ct).ConfigureAwait(false);
                await CreateAsync(asked, ct).ConfigureAwait(false);
                return;
            }
            catch (NatsException e) when (IsTransient(e))
            {
                Log.ConsumerRecreated(_log, _consumer, _lastSequence, e.Message);
            }

            await Task.Delay(pause, context.Connection.Opts.TimeProvider, ct).ConfigureAwait(false);
            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
        }
    }

    /// <summary>A restarting broker replies late, never, or with 503. Other errors are permanent.</summary>
    private static bool IsTransient(NatsException e) => e switch
    {
        NatsJSApiException refused => refused.Error.Code == 503,
        NatsJSException => false,
        _ => true,
    };

    /// <summary>
    /// A broker that lost its newest messages would reuse their sequence numbers, so fail rather than skip messages.
    /// </summary>
    private async ValueTask RequireNothingLostAsync(NatsJSContext asked, CancellationToken ct)
    {
        StreamInfo info = await asked
            .CallAsync($"STREAM.INFO.{stream}", [], JetStreamJson.Default.StreamInfo, ct).ConfigureAwait(false);
        info.RequireUpTo(_lastSequence);
    }

    private async ValueTask<ulong> CreateAsync(NatsJSContext asked, CancellationToken ct)
    {
        _consumer = $"{opts.NamePrefix}_{Guid.NewGuid():N}";
        _lastDelivery = 0;
        ConsumerInfo info = await NatsJSStream.SetConsumerAsync(asked, stream, Config(), ct).ConfigureAwait(false);
        var limits = new PullLimits(opts.MaxMsgs, opts.MaxSizeBytes);
        _feed = new PullFeed<T>(context, stream, _consumer, limits, acks: false);
        return info.NumPending;
    }

    private ConsumerConfig Config()
    {
        bool resumes = _lastSequence > 0;
        return new ConsumerConfig
        {
            Name = _consumer,
            DeliverPolicy = resumes ? ConsumerConfigDeliverPolicy.ByStartSequence : opts.DeliverPolicy,
            OptStartSeq = resumes ? _lastSequence + 1 : opts.OptStartSeq,
            OptStartTime = resumes ? null : opts.OptStartTime,
            AckPolicy = ConsumerConfigAckPolicy.None,
            MaxDeliver = 1,
            FilterSubject = opts.FilterSubject,
            HeadersOnly = opts.HeadersOnly ? true : null,
            InactiveThreshold = InactiveThreshold,
            NumReplicas = 1,
            MemStorage = true,
        };
    }

    /// <summary>
    /// Deletes the consumer without waiting. If the request is lost, the broker expires the consumer later.
    /// </summary>
    private async ValueTask DropAsync()
    {
        if (_feed is null)
        {
            return;
        }

        await _feed.DisposeAsync().ConfigureAwait(false);
        _feed = null;
        if (context.Connection.ConnectionState == NatsConnectionState.Open)
        {
            string subject = $"{context.Opts.ApiPrefix}.CONSUMER.DELETE.{stream}.{_consumer}";
            context.Connection.TryPublish(subject);
        }
    }
}
