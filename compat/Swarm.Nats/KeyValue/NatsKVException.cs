using Swarm.Nats.JetStream;

namespace Swarm.Nats.KeyValue;

/// <summary>An error in a bucket or key operation.</summary>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVException.", DiagnosticId = "SWARM0001")]
public class NatsKVException : NatsJSException
{
    /// <summary>Creates the exception with a message that names the cause and the remedy.</summary>
    public NatsKVException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and an inner exception.</summary>
    public NatsKVException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }
}
