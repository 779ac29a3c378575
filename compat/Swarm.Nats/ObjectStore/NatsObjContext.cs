using Swarm.Nats.JetStream;

namespace Swarm.Nats.ObjectStore;

/// <summary>Manages object stores, each a stream that holds objects too large for one message.</summary>
/// <param name="context">The JetStream context.</param>
[Obsolete("Use NATS.Client.ObjectStore.NatsObjContext.", DiagnosticId = "SWARM0001")]
public sealed class NatsObjContext(NatsJSContext context)
{
    /// <summary>Creates a store, or returns an existing one with the same configuration.</summary>
    /// <exception cref="NatsJSException">The store exists with another configuration, or cannot be created.</exception>
    public async ValueTask<NatsObjStore> CreateObjectStoreAsync(NatsObjConfig config, CancellationToken ct)
    {
        RequireBucket(config.Bucket);
        var stream = new StreamConfig
        {
            Name = StreamOf(config.Bucket),
            Description = config.Description,
            Subjects = [$"$O.{config.Bucket}.C.>", $"$O.{config.Bucket}.M.>"],
            Storage = config.Storage,
            Discard = StreamConfigDiscard.New,
            MaxBytes = config.MaxBytes,
            MaxAge = config.MaxAge,
            NumReplicas = config.NumberOfReplicas,
            AllowRollupHdrs = !config.KeepsAll,
            DenyDelete = config.KeepsAll,
            DenyPurge = config.KeepsAll,
            AllowDirect = true,
        };
        NatsJSStream made = await context.CreateStreamAsync(stream, ct).ConfigureAwait(false);
        return new NatsObjStore(context, made, config.Bucket);
    }

    /// <summary>Gets an existing store.</summary>
    /// <exception cref="NatsJSApiException">The store does not exist.</exception>
    public async ValueTask<NatsObjStore> GetObjectStoreAsync(string bucket, CancellationToken ct)
    {
        RequireBucket(bucket);
        NatsJSStream stream = await context.GetStreamAsync(StreamOf(bucket), ct).ConfigureAwait(false);
        return new NatsObjStore(context, stream, bucket);
    }

    /// <summary>Deletes a store and its contents.</summary>
    /// <exception cref="NatsJSApiException">The store does not exist.</exception>
    public ValueTask DeleteObjectStoreAsync(string bucket, CancellationToken ct)
    {
        RequireBucket(bucket);
        return context.DeleteStreamAsync(StreamOf(bucket), ct);
    }

    private static string StreamOf(string bucket) => $"OBJ_{bucket}";

    private static void RequireBucket(string bucket)
    {
        if (bucket.Length == 0 || !bucket.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        {
            throw new NatsObjException(
                $"a store's name must consist of letters, digits, dash and underscore: \"{bucket}\"");
        }
    }
}
