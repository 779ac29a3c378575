namespace Swarm.Nats;

/// <summary>The other side does not speak NATS as we know it; the connection cannot go on.</summary>
[Obsolete("Use NATS.Client.Core.NatsProtocolViolationException.", DiagnosticId = "SWARM0001")]
public sealed class NatsProtocolException : NatsException
{
    /// <summary>Creates it.</summary>
    /// <param name="message">What was not understood.</param>
    public NatsProtocolException(string message)
        : base(message)
    {
    }

    /// <summary>Creates it.</summary>
    /// <param name="message">What was not understood.</param>
    /// <param name="innerException">What caused it.</param>
    public NatsProtocolException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }
}
