using Swarm.Nats.JetStream;

namespace Swarm.Nats.ObjectStore;

/// <summary>An object store error.</summary>
[Obsolete("Use NATS.Client.ObjectStore.NatsObjException.", DiagnosticId = "SWARM0001")]
public class NatsObjException : NatsJSException
{
    /// <summary>Creates the exception with a message.</summary>
    public NatsObjException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public NatsObjException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }
}
