using Swarm.Nats.JetStream;

namespace Swarm.Nats.KeyValue;

/// <summary>The configuration of a key-value bucket.</summary>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVConfig.", DiagnosticId = "SWARM0001")]
public sealed record NatsKVConfig
{
    /// <summary>Its name: letters, digits, dash and underscore.</summary>
    public required string Bucket { get; init; }

    /// <summary>A description for display.</summary>
    public string? Description { get; init; }

    /// <summary>How many values of a key are kept, up to 64. Default 1.</summary>
    public int History { get; init; } = 1;

    /// <summary>How long a value is kept; zero for no limit. Leases expire this way.</summary>
    public TimeSpan MaxAge { get; init; }

    /// <summary>The bucket's maximum size in bytes; -1 for no limit.</summary>
    public long MaxBytes { get; init; } = -1;

    /// <summary>Where values are kept.</summary>
    public StreamConfigStorage Storage { get; init; }

    /// <summary>The number of replicas in a cluster: 1, 3 or 5.</summary>
    public int NumberOfReplicas { get; init; } = 1;
}
