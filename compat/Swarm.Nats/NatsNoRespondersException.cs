namespace Swarm.Nats;

/// <summary>Nobody listens on the subject of a request, so no answer will come.</summary>
[Obsolete("Use NATS.Client.Core.NatsNoRespondersException.", DiagnosticId = "SWARM0001")]
public sealed class NatsNoRespondersException() : NatsException("nobody answers on this subject");
