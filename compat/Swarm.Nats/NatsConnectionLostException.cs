namespace Swarm.Nats;

/// <summary>The connection was lost before the reply arrived, so the request's outcome is unknown.</summary>
/// <param name="reason">Why the connection was lost.</param>
[Obsolete("Use NATS.Client.Core.NatsNoReplyException.", DiagnosticId = "SWARM0001")]
public sealed class NatsConnectionLostException(string reason)
    : NatsException(
        $"the connection was lost before the reply arrived ({reason}); the request's outcome is unknown");
