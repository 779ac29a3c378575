namespace Swarm.Nats.KeyValue;

/// <summary>The key has no value: it was never set, was deleted, or has expired.</summary>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVKeyNotFoundException.", DiagnosticId = "SWARM0001")]
public sealed class NatsKVKeyNotFoundException(string bucket, string key)
    : NatsKVException($"bucket {bucket} has no key {key}");
