namespace Swarm.Nats.JetStream;

/// <summary>A message's sequence numbers.</summary>
/// <param name="Stream">Its fixed position in the stream.</param>
/// <param name="Consumer">Its position among this consumer's deliveries, which advances with each delivery.</param>
[Obsolete("Use NATS.Client.JetStream.NatsJSSequencePair.", DiagnosticId = "SWARM0001")]
public readonly record struct NatsJSSequencePair(ulong Stream, ulong Consumer);
