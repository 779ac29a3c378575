using System.Buffers;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Swarm.Nats.Adapters;

namespace Swarm.Nats;

/// <summary>
/// A subscription. It buffers a bounded number of messages and bytes; beyond that, new messages are dropped and the
/// connection reports a slow consumer.
/// </summary>
/// <typeparam name="T">The payload type.</typeparam>
[Obsolete("Use NATS.Client.Core.NatsSub.", DiagnosticId = "SWARM0001")]
public sealed class NatsSub<T> : IAsyncDisposable
{
    private readonly Inlet _inlet;
    private readonly NatsConnection _connection;

    internal NatsSub(NatsConnection connection, string subject, string? queueGroup)
    {
        NatsSerializers.Require<T>();
        _connection = connection;
        _inlet = new Inlet(connection, subject, queueGroup);
        connection.Add(_inlet);
    }

    /// <summary>The subject subscribed to.</summary>
    public string Subject => _inlet.Subject;

    /// <summary>The messages dropped because the reader was slow.</summary>
    public long Dropped => _inlet.Dropped;

    /// <summary>Reads a message if one is buffered.</summary>
    public bool TryRead(out NatsMsg<T> msg) => _inlet.TryRead(out msg);

    /// <summary>Waits for the next message.</summary>
    /// <exception cref="ChannelClosedException">The subscription or the connection was closed.</exception>
    public async ValueTask<NatsMsg<T>> ReadAsync(CancellationToken ct)
    {
        while (true)
        {
            if (TryRead(out NatsMsg<T> msg))
            {
                return msg;
            }

            if (!await _inlet.WaitToReadAsync(ct).ConfigureAwait(false))
            {
                throw new ChannelClosedException();
            }
        }
    }

    /// <summary>Streams messages in arrival order until the subscription or the connection is closed.</summary>
    public async IAsyncEnumerable<NatsMsg<T>> ReadAllAsync([EnumeratorCancellation] CancellationToken ct)
    {
        while (await _inlet.WaitToReadAsync(ct).ConfigureAwait(false))
        {
            while (TryRead(out NatsMsg<T> msg))
            {
                yield return msg;
            }
        }
    }

    /// <summary>Unsubscribes. Buffered messages can still be read.</summary>
    public ValueTask DisposeAsync()
    {
        _connection.Remove(_inlet);
        return default;
    }

    /// <summary>The part of the subscription that the reader thread writes to.</summary>
    private sealed class Inlet(NatsConnection connection, string subject, string? queueGroup)
        : Subscription(connection, subject, queueGroup)
    {
        private readonly NatsConnection _owner = connection;
        private readonly Channel<NatsMsg<T>> _channel = Channel.CreateBounded<NatsMsg<T>>(
            new BoundedChannelOptions(connection.Opts.SubPendingChannelCapacity) { SingleWriter = true });

        private long _heldBytes;
        private long _dropped;

        internal long Dropped => Volatile.Read(ref _dropped);

        internal bool TryRead(out NatsMsg<T> msg)
        {
            bool taken = _channel.Reader.TryRead(out msg);
            Interlocked.Add(ref _heldBytes, taken ? -msg.Size : 0);
            return taken;
        }

        internal ValueTask<bool> WaitToReadAsync(CancellationToken ct) => _channel.Reader.WaitToReadAsync(ct);

        internal override void OnMessage(
            string subject, string? replyTo, NatsHeaders? headers, ReadOnlySequence<byte> payload, int sizeBytes)
        {
            long heldBytes = Interlocked.Add(ref _heldBytes, sizeBytes);
            bool fits = heldBytes <= _owner.Opts.SubPendingSizeBytes || heldBytes == sizeBytes;
            if (!fits || !_channel.Writer.TryWrite(
                new NatsMsg<T>(subject, replyTo, sizeBytes, headers, NatsSerializers.Read<T>(payload), _owner)))
            {
                Interlocked.Add(ref _heldBytes, -sizeBytes);
                _owner.Report(new NatsEvent.SlowConsumer(Subject, Interlocked.Increment(ref _dropped)));
            }
        }

        internal override void OnClosed() => _channel.Writer.TryComplete();
    }
}
