namespace Swarm.Nats.KeyValue;

/// <summary>The key exists already; nothing was stored.</summary>
/// <param name="key">The key.</param>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVCreateException.", DiagnosticId = "SWARM0001")]
public sealed class NatsKVCreateException(string key) : NatsKVException($"key {key} exists already");
