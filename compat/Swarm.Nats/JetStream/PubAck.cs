namespace Swarm.Nats.JetStream;

/// <summary>The broker's acknowledgement that a message is stored.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Sequence">Its sequence number.</param>
/// <param name="Duplicate">
/// Whether a message with this id was already stored; the sequence is then that message's.
/// </param>
[Obsolete("Use NATS.Client.JetStream.Models.PubAckResponse.", DiagnosticId = "SWARM0001")]
public readonly record struct PubAck(string Stream, ulong Sequence, bool Duplicate);
