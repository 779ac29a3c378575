namespace Swarm.Nats.JetStream;

/// <summary>How the servers stand that keep copies of a stream.</summary>
public sealed record ClusterInfo
{
    /// <summary>The name of the one that leads; null while none does.</summary>
    public string? Leader { get; init; }
}
