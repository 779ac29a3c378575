namespace Swarm.Nats.JetStream;

/// <summary>The request for one page of stream names.</summary>
internal sealed record StreamNamesRequest(int Offset);
