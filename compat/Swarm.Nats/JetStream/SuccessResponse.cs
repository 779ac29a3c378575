namespace Swarm.Nats.JetStream;

/// <summary>The response to a deletion.</summary>
internal sealed record SuccessResponse(bool Success);
