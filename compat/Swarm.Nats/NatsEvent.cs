using Swarm.Nats.Protocol;

namespace Swarm.Nats;

/// <summary>An asynchronous event on a connection.</summary>
[Obsolete("Use the events of NATS.Client.Core.NatsConnection.", DiagnosticId = "SWARM0001")]
public abstract record NatsEvent
{
    private NatsEvent()
    {
    }

    /// <summary>The connection was opened or reopened.</summary>
    /// <param name="Server">The server.</param>
    [Obsolete("Use NATS.Client.Core.NatsConnection.ConnectionOpened.", DiagnosticId = "SWARM0001")]
    public sealed record Connected(ServerInfo Server) : NatsEvent;

    /// <summary>The connection was lost and is being opened again.</summary>
    /// <param name="Reason">Why, in one line.</param>
    [Obsolete("Use NATS.Client.Core.NatsConnection.ConnectionDisconnected.", DiagnosticId = "SWARM0001")]
    public sealed record Disconnected(string Reason) : NatsEvent;

    /// <summary>An attempt to reconnect failed; the next one follows.</summary>
    /// <param name="Attempt">Counted from 1 since the connection was lost.</param>
    /// <param name="Reason">Why, in one line.</param>
    [Obsolete("Use NATS.Client.Core.NatsConnection.ReconnectFailed.", DiagnosticId = "SWARM0001")]
    public sealed record ReconnectFailed(int Attempt, string Reason) : NatsEvent;

    /// <summary>A subscription was full and dropped a message.</summary>
    /// <param name="Subject">The subject subscribed to.</param>
    /// <param name="Dropped">Messages this subscription has dropped so far.</param>
    [Obsolete("Use NATS.Client.Core.NatsConnection.MessageDropped.", DiagnosticId = "SWARM0001")]
    public sealed record SlowConsumer(string Subject, long Dropped) : NatsEvent;

    /// <summary>The server sent an error. Some errors close the connection; a permission violation does not.</summary>
    /// <param name="Message">The server's message.</param>
    [Obsolete("Use NATS.Client.Core.NatsConnection.ServerError.", DiagnosticId = "SWARM0001")]
    public sealed record ServerError(string Message) : NatsEvent;

    /// <summary>The server is about to stop.</summary>
    [Obsolete("Use NATS.Client.Core.NatsConnection.LameDuckModeActivated.", DiagnosticId = "SWARM0001")]
    public sealed record LameDuckModeActivated : NatsEvent;
}
