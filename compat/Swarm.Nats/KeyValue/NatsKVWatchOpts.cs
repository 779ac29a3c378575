namespace Swarm.Nats.KeyValue;

/// <summary>Options for watching a bucket.</summary>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVWatchOpts.", DiagnosticId = "SWARM0001")]
public sealed record NatsKVWatchOpts
{
    /// <summary>The last value of each key, then every change.</summary>
    public static NatsKVWatchOpts Default { get; } = new();

    /// <summary>Whether the watch starts with all retained values instead of only the latest.</summary>
    public bool IncludeHistory { get; init; }

    /// <summary>Whether only changes from now on are shown.</summary>
    public bool UpdatesOnly { get; init; }

    /// <summary>Whether deletions are omitted.</summary>
    public bool IgnoreDeletes { get; init; }

    /// <summary>Whether values are omitted.</summary>
    public bool MetaOnly { get; init; }
}
