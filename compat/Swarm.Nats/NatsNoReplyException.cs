namespace Swarm.Nats;

/// <summary>A request timed out, so its outcome is unknown.</summary>
/// <param name="timeout">The timeout.</param>
[Obsolete("Use NATS.Client.Core.NatsNoReplyException.", DiagnosticId = "SWARM0001")]
public sealed class NatsNoReplyException(TimeSpan timeout)
    : NatsException($"no reply within {timeout.TotalSeconds:0.###} s; the request's outcome is unknown");
