using System.Globalization;

namespace Swarm.Nats.JetStream;

/// <summary>A message delivered by a consumer.</summary>
/// <typeparam name="T">The payload type.</typeparam>
/// <param name="Subject">The subject it was published on.</param>
/// <param name="Headers">Its headers; null if it has none.</param>
/// <param name="Data">Its payload.</param>
/// <param name="Metadata">The broker's sequence numbers, timestamp and counts.</param>
[Obsolete("Use NATS.Client.JetStream.NatsJSMsg.", DiagnosticId = "SWARM0001")]
public readonly record struct NatsJSMsg<T>(string Subject, NatsHeaders? Headers, T Data, NatsJSMsgMetadata Metadata)
{
    internal NatsConnection? Connection { get; init; }

    internal string? ReplyTo { get; init; }

    /// <summary>
    /// Acknowledges the message without waiting for confirmation, so the acknowledgement may be lost with the
    /// connection.
    /// </summary>
    /// <exception cref="NatsJSException">The consumer expects no acknowledgement.</exception>
    public ValueTask AckAsync(CancellationToken ct) => SendAckAsync("+ACK", ct);

    /// <summary>Acknowledges the message and waits for the broker's confirmation.</summary>
    /// <exception cref="NatsException">No confirmation arrived; the message may be redelivered.</exception>
    public async ValueTask DoubleAckAsync(CancellationToken ct) =>
        await Require().RequestAsync<string, ReadOnlyMemory<byte>>(ReplyTo!, "+ACK", ct).ConfigureAwait(false);

    /// <summary>Requests redelivery after a delay (zero for immediately), without waiting for confirmation.</summary>
    /// <exception cref="NatsJSException">The consumer expects no acknowledgement.</exception>
    public ValueTask NakAsync(TimeSpan delay, CancellationToken ct) => delay <= TimeSpan.Zero
        ? SendAckAsync("-NAK", ct)
        : SendAckAsync(string.Create(
            CultureInfo.InvariantCulture, $"-NAK {{\"delay\": {delay.Ticks * TimeSpan.NanosecondsPerTick}}}"), ct);

    /// <summary>Restarts the redelivery timer, without waiting for confirmation.</summary>
    /// <exception cref="NatsJSException">The consumer expects no acknowledgement.</exception>
    public ValueTask AckProgressAsync(CancellationToken ct) => SendAckAsync("+WPI", ct);

    /// <summary>Rejects the message permanently, without waiting for confirmation.</summary>
    /// <exception cref="NatsJSException">The consumer expects no acknowledgement.</exception>
    public ValueTask AckTerminateAsync(CancellationToken ct) => SendAckAsync("+TERM", ct);

    private ValueTask SendAckAsync(string ack, CancellationToken ct) => Require().PublishAsync(ReplyTo!, ack, ct);

    private NatsConnection Require() => ReplyTo is not null
        ? Connection!
        : throw new NatsJSException("this consumer expects no acknowledgement");
}
