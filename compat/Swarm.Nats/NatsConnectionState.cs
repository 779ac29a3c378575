namespace Swarm.Nats;

/// <summary>The state of a connection.</summary>
[Obsolete("Use NATS.Client.Core.NatsConnectionState.", DiagnosticId = "SWARM0001")]
public enum NatsConnectionState
{
    /// <summary>Not connected yet, or closed permanently.</summary>
    Closed,

    /// <summary>Connecting for the first time.</summary>
    Connecting,

    /// <summary>Open.</summary>
    Open,

    /// <summary>Reconnecting after a connection loss.</summary>
    Reconnecting,
}
