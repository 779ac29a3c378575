namespace Swarm.Nats.JetStream;

/// <summary>An error in a stream, consumer, bucket or object operation.</summary>
[Obsolete("Use NATS.Client.JetStream.NatsJSException.", DiagnosticId = "SWARM0001")]
public class NatsJSException : NatsException
{
    /// <summary>Creates the exception with a message that names the cause and the remedy.</summary>
    public NatsJSException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and an inner exception.</summary>
    public NatsJSException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }
}
