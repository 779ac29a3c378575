using System.Text.Json.Serialization;

namespace Swarm.Nats.JetStream;

/// <summary>The optional error field of every API response.</summary>
internal sealed record ApiEnvelope([property: JsonPropertyName("error")] ApiError? Error);
