namespace Swarm.Nats;

/// <summary>An error in communicating with the broker. The message names the remedy if it is known.</summary>
[Obsolete("Use NATS.Client.Core.NatsException.", DiagnosticId = "SWARM0001")]
public class NatsException : Exception
{
    /// <summary>Creates the exception with a message.</summary>
    public NatsException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public NatsException(string message, Exception? innerException)
        : base(message, innerException)
    {
    }
}
