using System.Buffers;
using System.Threading.Channels;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>Pulls from one consumer on one connection, and fails as soon as a message may have been missed.</summary>
/// <remarks>
/// The client's consumers limit either messages or bytes, its ordered consumer pulls however slow the reader is, and
/// all of them discard the payload of a message with malformed headers. This one requests half its limits at a time,
/// and more only when the reader has made room, so nothing is ever dropped.
/// </remarks>
internal sealed class PullSubscription : NatsSubBase
{
    /// <summary>The most messages that wait for the reader.</summary>
    internal const int MaxMessages = 1000;

    private const int MaxHeldBytes = 4 * 1024 * 1024;
    private const int EnvelopeBytes = 64 * 1024;
    private const string PendingMessages = "Nats-Pending-Messages";

    private static readonly TimeSpan s_expires = TimeSpan.FromSeconds(30);

    private readonly BrokerConnection _broker;
    private readonly string _pullSubject;
    private readonly CancellationTokenRegistration _lost;
    private readonly TimeSpan _heartbeat;
    private readonly ITimer _watchdog;
    private readonly Lock _gate = new();

    // Null marks a heartbeat, or the end of a pull that brought less than its batch; it only wakes the reader.
    private readonly Channel<Delivery?> _queue =
        Channel.CreateBounded<Delivery?>(new BoundedChannelOptions(2 * MaxMessages) { SingleReader = true });

    private int _requested;
    private int _heartbeats;
    private int _heldMessages;
    private int _heldBytes;
    private long _lastReceived;
    private ulong _delivered;

    private PullSubscription(BrokerConnection broker, string stream, string consumer, CancellationToken lost)
        : base(
            broker.Client,
            broker.Client.SubscriptionManager,
            broker.JetStream.NewBaseInbox(),
            queueGroup: null,
            opts: null,
            CancellationToken.None)
    {
        _broker = broker;
        _pullSubject = $"{broker.JetStream.Opts.Prefix}.CONSUMER.MSG.NEXT.{stream}.{consumer}";
        _lost = lost.Register(() => Fail("the connection was lost"));

        // In a cluster, only missing heartbeats show that the consumer's server has failed.
        _heartbeat = TimeSpan.FromSeconds(broker.IsClustered ? 2 : 5);
        _watchdog = broker.Time.CreateTimer(_ => CheckHeartbeat(), null, _heartbeat / 2, _heartbeat / 2);
    }

    /// <summary>
    /// How many heartbeats have arrived. Each says that the consumer had nothing to deliver for seconds.
    /// </summary>
    internal int Heartbeats => Volatile.Read(ref _heartbeats);

    /// <summary>Subscribes to the deliveries of a new consumer.</summary>
    /// <param name="broker">The connection.</param>
    /// <param name="stream">The stream's name.</param>
    /// <param name="consumer">The consumer's name.</param>
    /// <param name="lost">Canceled when the connection on which the consumer was created is lost.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    internal static async ValueTask<PullSubscription> OpenAsync(
        BrokerConnection broker, string stream, string consumer, CancellationToken lost,
        CancellationToken cancellationToken)
    {
        PullSubscription pulls = new(broker, stream, consumer, lost);
        try
        {
            await pulls.SendAsync(token => broker.Client.AddSubAsync(pulls, token), cancellationToken);
            return pulls;
        }
        catch
        {
            await pulls.DisposeAsync();
            throw;
        }
    }

    /// <summary>The next message, or null after a heartbeat or the end of a pull.</summary>
    /// <exception cref="NatsException">The consumer is unusable and must be replaced.</exception>
    internal async ValueTask<Delivery?> NextAsync(CancellationToken cancellationToken)
    {
        Delivery? next;
        while (!_queue.Reader.TryRead(out next))
        {
            await PullIfDueAsync(cancellationToken);
            await _queue.Reader.WaitToReadAsync(cancellationToken);
        }

        if (next is { } message)
        {
            lock (_gate)
            {
                _heldMessages--;
                _heldBytes -= message.Data.Length;
            }

            await PullIfDueAsync(cancellationToken);
        }

        return next;
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await _lost.DisposeAsync();
        await _watchdog.DisposeAsync();
        try
        {
            await base.DisposeAsync();
        }
        catch (Exception e) when (e is NatsException or ObjectDisposedException)
        {
            // The connection is closed or stuck; the subscription ends with it.
        }
    }

    /// <inheritdoc/>
    protected override ValueTask ReceiveInternalAsync(
        string subject, string? replyTo, ReadOnlySequence<byte>? headersBuffer, ReadOnlySequence<byte> payloadBuffer)
    {
        Volatile.Write(ref _lastReceived, _broker.Time.GetTimestamp());

        // The reply subject decides: a publisher can write headers that look like a status of the server.
        if (Delivery.Parse(replyTo) is { } message)
        {
            OnMessage(message with { Subject = subject, Data = payloadBuffer.ToArray() });
        }
        else if (headersBuffer is { } headers)
        {
            OnStatus(headers);
        }

        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    protected override void TryComplete() => Fail("the subscription was closed");

    private void OnMessage(Delivery message)
    {
        if (message.ConsumerSequence != ++_delivered)
        {
            Fail("a delivery was lost on the way");
            return;
        }

        lock (_gate)
        {
            _requested = Math.Max(0, _requested - 1);
            _heldMessages++;
            _heldBytes += message.Data.Length;
        }

        Enqueue(message);
    }

    private void OnStatus(ReadOnlySequence<byte> block)
    {
        NatsHeaders status = [];
        try
        {
            Connection.HeaderParser.ParseHeaders(new SequenceReader<byte>(block), status);
        }
        catch (NatsException e)
        {
            Fail(e.Message);
            return;
        }

        switch (status)
        {
            case { Code: 0 }:
                break;
            case { Code: 100 }:
                Interlocked.Increment(ref _heartbeats);
                if (_queue.Reader.Count == 0)
                {
                    Enqueue(null);
                }

                break;
            case { Code: 409 } when status[PendingMessages] == "0":
                // The pull's last message has ended it, and the next pull may be waiting already.
                break;
            case { Code: 404 or 408 } or { Code: 409, Message: NatsHeaders.Messages.MessageSizeExceedsMaxBytes }:
                lock (_gate)
                {
                    _requested = 0;
                }

                Enqueue(null);
                break;
            default:
                Fail($"{status.MessageText} ({status.Code})");
                break;
        }
    }

    private void Enqueue(Delivery? item)
    {
        if (!_queue.Writer.TryWrite(item))
        {
            Fail("the broker sent more than was requested");
        }
    }

    private ValueTask PullIfDueAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_requested > 0 || _heldMessages > MaxMessages / 2 || _heldBytes > MaxHeldBytes)
            {
                return ValueTask.CompletedTask;
            }

            Volatile.Write(ref _lastReceived, _broker.Time.GetTimestamp());
            _requested = MaxMessages / 2;
        }

        return PullAsync(cancellationToken);
    }

    private async ValueTask PullAsync(CancellationToken cancellationToken)
    {
        ConsumerGetnextRequest request = new()
        {
            Batch = MaxMessages / 2,

            // The largest message must fit into one pull, or it would never be delivered.
            MaxBytes = Math.Max(MaxHeldBytes, (Connection.ServerInfo?.MaxPayload ?? 0) + EnvelopeBytes),
            Expires = s_expires,
            IdleHeartbeat = _heartbeat,
        };
        if (!_broker.IsOpen)
        {
            Fail("the connection was lost");
            return;
        }

        await SendAsync(
            token => Connection.PublishAsync(
                _pullSubject,
                request,
                replyTo: Subject,
                serializer: NatsJSJsonSerializer<ConsumerGetnextRequest>.Default,
                cancellationToken: token),
            cancellationToken);
    }

    private async ValueTask SendAsync(Func<CancellationToken, ValueTask> send, CancellationToken cancellationToken) =>
        await _broker.SendAsync(
            async token =>
            {
                await send(token);
                return true;
            },
            BrokerConnection.ApiTimeout,
            cancellationToken);

    private void CheckHeartbeat()
    {
        if (Volatile.Read(ref _requested) > 0
            && _broker.Time.GetElapsedTime(Volatile.Read(ref _lastReceived)) >= 2 * _heartbeat)
        {
            Fail("the broker sent neither a message nor a heartbeat");
        }
    }

    // The reader gets what is already queued, then the failure.
    private void Fail(string reason) => _queue.Writer.TryComplete(new NatsException(reason));
}
