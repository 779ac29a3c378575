using System.Buffers;
using Official = NATS.Client.Core;

namespace Swarm.Nats.Adapters;

/// <summary>A subscription of the official client that hands each message to a bounded queue of this layer.</summary>
/// <remarks>
/// The client's own subscriptions have no limit in bytes, and discard a payload with malformed headers.
/// </remarks>
internal abstract class Subscription(NatsConnection connection, string subject, string? queueGroup)
    : Official.NatsSubBase(connection.Client, connection.Client.SubscriptionManager, subject, queueGroup, opts: null)
{
    /// <summary>Receives a message on the reader thread. It must copy any part of the payload that it keeps.</summary>
    internal abstract void OnMessage(
        string subject, string? replyTo, NatsHeaders? headers, ReadOnlySequence<byte> payload, int sizeBytes);

    /// <summary>Called when the connection, and with it the server's state for this subscription, is lost.</summary>
    internal virtual void OnConnectionLost()
    {
    }

    /// <summary>No more messages will come. It may be called more than once.</summary>
    internal abstract void OnClosed();

    protected override ValueTask ReceiveInternalAsync(
        string subject, string? replyTo, ReadOnlySequence<byte>? headersBuffer, ReadOnlySequence<byte> payloadBuffer)
    {
        NatsHeaders? headers = headersBuffer is { } block ? Conversions.ToHeaders(block) : null;
        OnMessage(subject, replyTo, headers, payloadBuffer, (int)(payloadBuffer.Length + (headersBuffer?.Length ?? 0)));
        return ValueTask.CompletedTask;
    }

    protected override void TryComplete() => OnClosed();
}
