namespace Swarm.Nats.JetStream;

/// <summary>The request to create a consumer.</summary>
internal sealed record ConsumerCreateRequest(string StreamName, ConsumerConfig Config);
