using Swarm.Nats.JetStream;

namespace Swarm.Nats.ObjectStore;

/// <summary>The configuration of an object store.</summary>
[Obsolete("Use NATS.Client.ObjectStore.NatsObjConfig.", DiagnosticId = "SWARM0001")]
public sealed record NatsObjConfig
{
    /// <summary>Its name: letters, digits, dash and underscore.</summary>
    public required string Bucket { get; init; }

    /// <summary>A description.</summary>
    public string? Description { get; init; }

    /// <summary>The maximum age of objects; zero for unlimited.</summary>
    public TimeSpan MaxAge { get; init; }

    /// <summary>The maximum size of the store, in bytes; -1 for no limit.</summary>
    public long MaxBytes { get; init; } = -1;

    /// <summary>The storage type.</summary>
    public StreamConfigStorage Storage { get; init; }

    /// <summary>The number of replicas in a cluster: 1, 3 or 5.</summary>
    public int NumberOfReplicas { get; init; } = 1;

    /// <summary>
    /// Whether the server keeps replaced and deleted data. Use it for a store whose writers do not trust each other,
    /// because a client that may purge some data can purge all of it.
    /// </summary>
    public bool KeepsAll { get; init; }
}
