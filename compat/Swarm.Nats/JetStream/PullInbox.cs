using System.Buffers;
using System.Threading.Channels;
using Swarm.Nats.Adapters;

namespace Swarm.Nats.JetStream;

/// <summary>
/// The subscription that receives pulled messages. It never holds more than was requested, so its queue stays bounded
/// without dropping.
/// </summary>
internal sealed class PullInbox<T> : Subscription
{
    /// <summary>Extra queue capacity for status messages.</summary>
    private const int StatusRoom = 64;

    private const int Heartbeat = 100;

    private readonly NatsConnection _connection;
    private readonly Channel<PullItem<T>> _items;
    private readonly bool _acks;
    private int _open;
    private int _heldMsgs;
    private int _heldBytes;
    private long _lastReceived;

    /// <param name="connection">The connection.</param>
    /// <param name="maxMsgs">The most messages ever pulled for at once.</param>
    /// <param name="acks">Whether messages are to be acknowledged.</param>
    internal PullInbox(NatsConnection connection, int maxMsgs, bool acks)
        : base(connection, connection.NewInbox(), queueGroup: null)
    {
        NatsSerializers.Require<T>();
        _connection = connection;
        _acks = acks;
        _items = Channel.CreateBounded<PullItem<T>>(new BoundedChannelOptions(maxMsgs + StatusRoom)
        {
            SingleReader = true,
        });
        connection.Add(this);
    }

    /// <summary>The messages outstanding from the current pull; 0 when a new pull may be sent.</summary>
    internal int Open => Volatile.Read(ref _open);

    internal int HeldMsgs => Volatile.Read(ref _heldMsgs);

    internal int HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>The timestamp of the last received message or heartbeat.</summary>
    internal long LastReceived => Volatile.Read(ref _lastReceived);

    /// <summary>Sets the outstanding count before a pull is sent; 0 abandons the current pull.</summary>
    internal void Expect(int msgs)
    {
        Volatile.Write(ref _lastReceived, _connection.Opts.TimeProvider.GetTimestamp());
        Volatile.Write(ref _open, msgs);
    }

    internal bool TryRead(out PullItem<T> item)
    {
        if (!_items.Reader.TryRead(out item))
        {
            return false;
        }

        if (item.IsMessage)
        {
            Interlocked.Decrement(ref _heldMsgs);
            Interlocked.Add(ref _heldBytes, -item.SizeBytes);
        }

        return true;
    }

    internal ValueTask<bool> WaitToReadAsync(CancellationToken ct) => _items.Reader.WaitToReadAsync(ct);

    internal override void OnMessage(
        string subject, string? replyTo, NatsHeaders? headers, ReadOnlySequence<byte> payload, int sizeBytes)
    {
        Volatile.Write(ref _lastReceived, _connection.Opts.TimeProvider.GetTimestamp());

        // Check the reply subject first, because a publisher can write headers that look like a server status.
        if (NatsJSMsgMetadata.TryParse(replyTo, out NatsJSMsgMetadata metadata))
        {
            var msg = new NatsJSMsg<T>(subject, headers, NatsSerializers.Read<T>(payload), metadata)
            {
                Connection = _acks ? _connection : null,
                ReplyTo = _acks ? replyTo : null,
            };
            Hold(new PullItem<T>(msg, 0, "", sizeBytes));
        }
        else if (headers is { Code: not (0 or Heartbeat) })
        {
            End(PullItem<T>.OfStatus(headers.Code, headers.MessageText));
        }
    }

    internal override void OnConnectionLost() =>
        End(PullItem<T>.OfStatus(PullItem<T>.ConnectionLost, "the connection was lost"));

    internal override void OnClosed()
    {
        End(PullItem<T>.OfStatus(PullItem<T>.Closed, "the connection was closed"));
        _items.Writer.TryComplete();
    }

    private void Hold(PullItem<T> item)
    {
        Interlocked.Increment(ref _heldMsgs);
        Interlocked.Add(ref _heldBytes, item.SizeBytes);

        // Decrement before enqueuing, so that the reader of a pull's last message sees the pull as finished.
        if (Volatile.Read(ref _open) > 0)
        {
            Interlocked.Decrement(ref _open);
        }

        if (!_items.Writer.TryWrite(item))
        {
            // More than was requested; an ordered reader will notice the gap.
            Interlocked.Decrement(ref _heldMsgs);
            Interlocked.Add(ref _heldBytes, -item.SizeBytes);
        }
    }

    private void End(PullItem<T> item)
    {
        Volatile.Write(ref _open, 0);
        _items.Writer.TryWrite(item);
    }
}
