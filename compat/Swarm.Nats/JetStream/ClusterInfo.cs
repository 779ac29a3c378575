namespace Swarm.Nats.JetStream;

/// <summary>The state of a stream's replica group.</summary>
[Obsolete("Use NATS.Client.JetStream.Models.ClusterInfo.", DiagnosticId = "SWARM0001")]
public sealed record ClusterInfo
{
    /// <summary>The name of the leader; null if there is none.</summary>
    public string? Leader { get; init; }
}
