namespace Swarm.Nats.JetStream;

/// <summary>The response to a purge.</summary>
internal sealed record StreamPurgeResponse(bool Success, ulong Purged);
