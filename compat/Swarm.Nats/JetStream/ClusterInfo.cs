namespace Swarm.Nats.JetStream;

/// <summary>How the servers stand that keep copies of a stream.</summary>
[Obsolete("Use NATS.Client.JetStream.Models.ClusterInfo.", DiagnosticId = "SWARM0001")]
public sealed record ClusterInfo
{
    /// <summary>The name of the one that leads; null while none does.</summary>
    public string? Leader { get; init; }
}
