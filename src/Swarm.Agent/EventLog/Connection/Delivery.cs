using System.Globalization;

namespace Swarm.Agent.EventLog.Connection;

/// <summary>A stored message as a consumer delivers it.</summary>
/// <param name="Sequence">Its position in the stream.</param>
/// <param name="ConsumerSequence">Its position among the consumer's deliveries.</param>
/// <param name="Micros">When the broker stored it, in microseconds since 1970.</param>
/// <param name="Pending">How many more messages the consumer had to deliver at that time.</param>
internal readonly record struct Delivery(ulong Sequence, ulong ConsumerSequence, long Micros, ulong Pending)
{
    private const int ShortTokens = 9;
    private const int LongTokens = 11;

    /// <summary>The subject that it was published on.</summary>
    internal string Subject { get; init; } = "";

    /// <summary>Its payload.</summary>
    internal ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>
    /// Parses the reply subject <c>$JS.ACK.[domain.account.]stream.consumer.count.sequence.delivery.time.pending</c>.
    /// </summary>
    /// <remarks>
    /// The client's own metadata rounds the time down to milliseconds. The replicated state depends on microseconds.
    /// </remarks>
    /// <returns>Null for any other subject.</returns>
    internal static Delivery? Parse(ReadOnlySpan<char> reply)
    {
        Span<Range> tokens = stackalloc Range[LongTokens + 1];
        int count = reply.Split(tokens, '.');
        int at = count >= LongTokens ? 7 : 5;
        return count >= ShortTokens && reply.StartsWith("$JS.ACK.", StringComparison.Ordinal)
            && TryParse(reply[tokens[at]], out ulong sequence)
            && TryParse(reply[tokens[at + 1]], out ulong delivery)
            && TryParse(reply[tokens[at + 2]], out ulong nanoseconds)
            && TryParse(reply[tokens[at + 3]], out ulong pending)
            ? new Delivery(sequence, delivery, (long)(nanoseconds / 1000), pending)
            : null;
    }

    private static bool TryParse(ReadOnlySpan<char> token, out ulong value) =>
        ulong.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out value);
}
