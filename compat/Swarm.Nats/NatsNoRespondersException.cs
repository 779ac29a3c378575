namespace Swarm.Nats;

/// <summary>A request's subject has no subscribers.</summary>
[Obsolete("Use NATS.Client.Core.NatsNoRespondersException.", DiagnosticId = "SWARM0001")]
public sealed class NatsNoRespondersException() : NatsException("there are no responders on this subject");
