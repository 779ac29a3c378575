namespace Swarm.Nats.KeyValue;

/// <summary>Another writer has changed the key; nothing was stored.</summary>
/// <param name="key">The key.</param>
/// <param name="reason">The broker's error.</param>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVWrongLastRevisionException.", DiagnosticId = "SWARM0001")]
public sealed class NatsKVWrongLastRevisionException(string key, Exception? reason)
    : NatsKVException($"key {key} has another revision: read it again and retry the update with that revision", reason);
