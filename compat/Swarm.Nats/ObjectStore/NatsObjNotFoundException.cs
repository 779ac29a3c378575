namespace Swarm.Nats.ObjectStore;

/// <summary>There is no such object.</summary>
/// <param name="bucket">The store.</param>
/// <param name="name">The object.</param>
[Obsolete("Use NATS.Client.ObjectStore.NatsObjNotFoundException.", DiagnosticId = "SWARM0001")]
public sealed class NatsObjNotFoundException(string bucket, string name)
    : NatsObjException($"object store {bucket} has no object {name}");
