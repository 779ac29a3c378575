using System.Globalization;

namespace Swarm.Nats.JetStream;

/// <summary>The broker's metadata of a delivered message.</summary>
/// <param name="Stream">The stream that stores it.</param>
/// <param name="Consumer">The consumer that delivered it.</param>
/// <param name="Sequence">Its stream and consumer sequence numbers.</param>
/// <param name="NumDelivered">The number of deliveries, including this one.</param>
/// <param name="NumPending">How many more messages the consumer had to deliver at that time.</param>
/// <param name="Timestamp">When the broker stored it.</param>
[Obsolete("Use NATS.Client.JetStream.NatsJSMsgMetadata.", DiagnosticId = "SWARM0001")]
public readonly record struct NatsJSMsgMetadata(
    string Stream,
    string Consumer,
    NatsJSSequencePair Sequence,
    ulong NumDelivered,
    ulong NumPending,
    DateTimeOffset Timestamp)
{
    private const int OldTokens = 9;
    private const int NewTokens = 11;

    /// <summary>
    /// Parses the reply subject <c>$JS.ACK.[domain.account.]stream.consumer.count.sequence.delivery.time.pending</c>.
    /// </summary>
    /// <remarks>The official client rounds the time down to milliseconds.</remarks>
    internal static bool TryParse(ReadOnlySpan<char> reply, out NatsJSMsgMetadata metadata)
    {
        metadata = default;
        Span<Range> tokens = stackalloc Range[NewTokens + 2];
        int count = reply.Split(tokens, '.');
        if (count < OldTokens || !reply.StartsWith("$JS.ACK.", StringComparison.Ordinal))
        {
            return false;
        }

        int at = count >= NewTokens ? 4 : 2;
        if (!TryNumber(reply[tokens[at + 2]], out ulong delivered)
            || !TryNumber(reply[tokens[at + 3]], out ulong stream)
            || !TryNumber(reply[tokens[at + 4]], out ulong consumer)
            || !TryNumber(reply[tokens[at + 5]], out ulong nanoseconds)
            || !TryNumber(reply[tokens[at + 6]], out ulong pending))
        {
            return false;
        }

        long ticks = DateTimeOffset.UnixEpoch.Ticks + (long)(nanoseconds / TimeSpan.NanosecondsPerTick);
        metadata = new NatsJSMsgMetadata(
            reply[tokens[at]].ToString(),
            reply[tokens[at + 1]].ToString(),
            new NatsJSSequencePair(stream, consumer),
            delivered,
            pending,
            new DateTimeOffset(ticks, TimeSpan.Zero));
        return true;
    }

    private static bool TryNumber(ReadOnlySpan<char> token, out ulong value) =>
        ulong.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out value);
}
