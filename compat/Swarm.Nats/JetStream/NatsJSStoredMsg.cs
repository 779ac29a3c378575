namespace Swarm.Nats.JetStream;

/// <summary>A message read directly from a stream, without a consumer.</summary>
/// <param name="Subject">The subject it was published on.</param>
/// <param name="Sequence">Its sequence number.</param>
/// <param name="Timestamp">When the broker stored it.</param>
/// <param name="Headers">Its headers; null if it has none.</param>
/// <param name="Data">Its payload.</param>
[Obsolete("Use NATS.Client.JetStream.Models.StoredMessage.", DiagnosticId = "SWARM0001")]
public sealed record NatsJSStoredMsg(
    string Subject, ulong Sequence, DateTimeOffset Timestamp, NatsHeaders? Headers, ReadOnlyMemory<byte> Data);
