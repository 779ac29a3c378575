namespace Swarm.Nats;

/// <summary>The server violated the NATS protocol, so the connection is unusable.</summary>
[Obsolete("Use NATS.Client.Core.NatsProtocolViolationException.", DiagnosticId = "SWARM0001")]
public sealed class NatsProtocolException : NatsException
{
    /// <summary>Creates the exception with a message.</summary>
    public NatsProtocolException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public NatsProtocolException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }
}
