namespace Swarm.Nats.KeyValue;

/// <summary>A key at one revision.</summary>
/// <typeparam name="T">The value type.</typeparam>
/// <param name="Bucket">The bucket.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; empty if the key was deleted.</param>
/// <param name="Revision">Its sequence in the bucket, which conditional updates compare.</param>
/// <param name="Created">When the broker stored it.</param>
/// <param name="Operation">Whether this is a value or a deletion.</param>
/// <param name="Delta">In a watch, the number of entries pending at delivery; 0 means up to date.</param>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVEntry.", DiagnosticId = "SWARM0001")]
public readonly record struct NatsKVEntry<T>(
    string Bucket,
    string Key,
    T Value,
    ulong Revision,
    DateTimeOffset Created,
    NatsKVOperation Operation,
    ulong Delta);
