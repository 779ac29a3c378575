using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Polly;
using Polly.Retry;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>
/// Reads a stream in order, each message once. After any failure it replaces its consumer, and first checks that the
/// stream still reaches as far as was read.
/// </summary>
internal sealed class OrderedReader : IAsyncDisposable
{
    private const int HeartbeatsPerCheck = 3;

    private static readonly TimeSpan s_inactiveThreshold = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_firstTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_placementTimeout = TimeSpan.FromSeconds(3);

    private readonly BrokerConnection _broker;
    private readonly string _stream;
    private readonly string _prefix;
    private readonly string? _filter;
    private PullSubscription? _pulls;
    private string? _consumer;
    private ulong _last;
    private (ulong Sequence, long Micros) _lastRead;
    private (int Heartbeats, ulong End) _checked;
    private bool _isClustered;

    /// <summary>Prepares to read.</summary>
    /// <param name="broker">The connection.</param>
    /// <param name="stream">The stream's name.</param>
    /// <param name="prefix">What the names of its consumers start with.</param>
    /// <param name="after">The sequence after which it starts.</param>
    /// <param name="filter">The only subject to read; null for all.</param>
    internal OrderedReader(BrokerConnection broker, string stream, string prefix, ulong after, string? filter = null)
    {
        _broker = broker;
        _stream = stream;
        _prefix = prefix;
        _last = after;
        _filter = filter;
    }

    /// <summary>Whether a message has the timestamp of a delivery, which is rounded differently.</summary>
    internal static bool HasTime(StoredMessage stored, long micros) =>
        Math.Abs(((stored.Time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond) - micros) <= 1;

    /// <summary>Creates the first consumer, without waiting for an absent broker.</summary>
    /// <returns>How many messages it has to deliver.</returns>
    /// <exception cref="NatsException">The broker refused, or did not reply.</exception>
    internal async ValueTask<ulong> OpenAsync(CancellationToken cancellationToken)
    {
        // For minutes after a server has crashed, its cluster still places consumers on it and never replies.
        for (TimeSpan timeout = s_firstTimeout; _broker.IsClustered && timeout < s_placementTimeout; timeout *= 1.25)
        {
            try
            {
                return await CreateAsync(timeout, cancellationToken);
            }
            catch (NatsException e) when (BrokerErrors.IsOutage(e))
            {
                // The next consumer may be placed on another server.
            }
        }

        return await CreateAsync(BrokerConnection.ApiTimeout, cancellationToken);
    }

    /// <summary>The next message. Waits through broker outages.</summary>
    /// <exception cref="NatsJSException">The stream is gone, or has lost messages that were read.</exception>
    internal async ValueTask<Delivery> NextAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                if (await _pulls!.NextAsync(cancellationToken) is not { } next)
                {
                    await RequireProgressAsync(cancellationToken);
                    continue;
                }

                _last = next.Sequence;
                _lastRead = (next.Sequence, next.Micros);
                return next;
            }
            catch (NatsException e)
            {
                await RestartAsync(_last, e.Message, cancellationToken);
            }
        }
    }

    /// <summary>Continues after a sequence with a new consumer. Waits through broker outages.</summary>
    /// <exception cref="NatsJSException">The stream is gone, or ends before that sequence.</exception>
    internal async ValueTask RestartAsync(ulong after, string reason, CancellationToken cancellationToken)
    {
        _last = after;
        TimeSpan timeout = s_firstTimeout;
        ResiliencePipeline untilCreated = new ResiliencePipelineBuilder { TimeProvider = _broker.Time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = attempt => new(BrokerErrors.IsOutage(attempt.Outcome.Exception)),
                BackoffType = DelayBackoffType.Exponential,
                Delay = TimeSpan.FromMilliseconds(50),
                MaxDelay = TimeSpan.FromSeconds(_isClustered ? 0.25 : 2),
                MaxRetryAttempts = int.MaxValue,
                OnRetry = retry =>
                {
                    // A stream without a leader never replies and a busy one replies late, so the limit grows. In a
                    // cluster it grows slowly, because a lost request delays the recovery by the whole limit.
                    timeout *= _isClustered ? 1.25 : 2;
                    timeout = timeout < BrokerConnection.ApiTimeout ? timeout : BrokerConnection.ApiTimeout;
                    reason = retry.Outcome.Exception!.Message;
                    return default;
                },
            }).Build();
        await untilCreated.ExecuteAsync(
            async token =>
            {
                _broker.ThrowIfDisposed();
                Log.ConsumerRecreated(_broker.Logger, _consumer ?? _prefix, _last, reason);
                await DisposeAsync();
                await RequireNothingLostAsync(timeout, token);
                await CreateAsync(timeout, token);
            },
            cancellationToken);
    }

    /// <summary>Deletes the consumer without waiting for the reply; the broker also removes idle ones itself.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_pulls is not { } pulls)
        {
            return;
        }

        _pulls = null;
        await pulls.DisposeAsync();
        try
        {
            if (_broker.IsOpen)
            {
                await _broker.Client.PublishAsync(
                    $"{_broker.JetStream.Opts.Prefix}.CONSUMER.DELETE.{_stream}.{_consumer}",
                    cancellationToken: _broker.Lost);
            }
        }
        catch (Exception e) when (e is NatsException or OperationCanceledException or ObjectDisposedException)
        {
            // The connection has just been lost.
        }
    }

    /// <summary>
    /// Throws unless a stream reaches as far as was read; its lost sequences would be given out again.
    /// </summary>
    /// <exception cref="NatsJSException">It has lost messages.</exception>
    /// <exception cref="NatsException">
    /// That is not known yet: without a leader, a lagging replica may reply.
    /// </exception>
    internal static void RequireUpTo(StreamInfo info, ulong read)
    {
        if (info.State.LastSeq < read)
        {
            string found =
                $"stream {info.Config.Name} ends at sequence {info.State.LastSeq}, but {read} was read before";
            throw info.Cluster is { Leader: null or "" }
                ? new NatsException($"{found}: a replica replied, and there is no leader")
                : new NatsJSException($"{found}: the broker lost entries, or the stream was created again");
        }
    }

    // A consumer lives on one replica. If that stops following the leader, the consumer still sends heartbeats.
    private async ValueTask RequireProgressAsync(CancellationToken cancellationToken)
    {
        int heartbeats = _pulls!.Heartbeats;
        if (!_isClustered || _filter is not null || heartbeats < _checked.Heartbeats + HeartbeatsPerCheck)
        {
            return;
        }

        if (_checked.End > _last)
        {
            throw new NatsException($"its server has not delivered entry {_checked.End}, which the leader has");
        }

        try
        {
            INatsJSStream stream = await _broker.QueryAsync(
                token => _broker.JetStream.GetStreamAsync(_stream, cancellationToken: token),
                cancellationToken,
                s_firstTimeout);
            _checked = (heartbeats, stream.Info.State.Messages > 0 ? stream.Info.State.LastSeq : 0);
        }
        catch (NatsException)
        {
            // Without a leader there is nothing to compare with.
            _checked = (heartbeats, 0);
        }
    }

    private async ValueTask RequireNothingLostAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        INatsJSStream stream = await _broker.QueryAsync(
            token => _broker.JetStream.GetStreamAsync(_stream, cancellationToken: token), cancellationToken, timeout);
        RequireUpTo(stream.Info, _last);
        if (_filter is not null || _lastRead.Sequence != _last || _last < stream.Info.State.FirstSeq || _last == 0)
        {
            return;
        }

        // A backup may have replaced the stream, which others have filled up again since.
        StreamMsgGetResponse stored = await _broker.QueryAsync(
            token => stream.GetAsync(new StreamMsgGetRequest { Seq = _last }, token), cancellationToken, timeout);
        if (!HasTime(stored.Message, _lastRead.Micros))
        {
            throw new NatsJSException(
                $"entry {_last} of stream {_stream} is not the one that was read: a backup was restored");
        }
    }

    private async ValueTask<ulong> CreateAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        // FilterSubject, not FilterSubjects: nats-server 2.9 ignores the latter.
        ConsumerConfig config = new()
        {
            Name = _consumer = $"{_prefix}_{Guid.NewGuid():N}",
            DeliverPolicy = _last == 0 ? ConsumerConfigDeliverPolicy.All : ConsumerConfigDeliverPolicy.ByStartSequence,
            OptStartSeq = _last == 0 ? 0 : _last + 1,
            AckPolicy = ConsumerConfigAckPolicy.None,
            MaxDeliver = 1,
            FilterSubject = _filter,
            InactiveThreshold = s_inactiveThreshold,
            NumReplicas = 1,
            MemStorage = true,
        };
        CancellationToken lost = _broker.Lost;
        INatsJSConsumer created = await _broker.QueryAsync(
            token => _broker.JetStream.CreateOrUpdateConsumerAsync(_stream, config, token), cancellationToken, timeout);
        ConfigEcho.Check(config, created.Info.Config);
        (_checked, _isClustered) = (default, _broker.IsClustered);
        _pulls = await PullSubscription.OpenAsync(_broker, _stream, _consumer, lost, cancellationToken);
        return created.Info.NumPending;
    }
}
