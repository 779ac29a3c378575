using Swarm.Nats.JetStream;

namespace Swarm.Nats.KeyValue;

/// <summary>Manages key-value buckets, each backed by a stream.</summary>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVContext.", DiagnosticId = "SWARM0001")]
public sealed class NatsKVContext(NatsJSContext context)
{
    private const int MostHistory = 64;

    /// <summary>Creates a bucket, or opens it if it exists with the same configuration.</summary>
    /// <exception cref="NatsJSException">It exists with another configuration, or cannot be created.</exception>
    public async ValueTask<NatsKVStore> CreateStoreAsync(NatsKVConfig config, CancellationToken ct)
    {
        RequireBucket(config.Bucket);
        if (config.History is < 1 or > MostHistory)
        {
            throw new NatsKVException($"a bucket keeps 1 to {MostHistory} values of a key, not {config.History}");
        }

        NatsJSStream stream = await context.CreateStreamAsync(ToStream(config), ct).ConfigureAwait(false);
        return new NatsKVStore(context, stream, config.Bucket);
    }

    /// <summary>Opens a bucket.</summary>
    /// <exception cref="NatsJSApiException">It does not exist.</exception>
    public async ValueTask<NatsKVStore> GetStoreAsync(string bucket, CancellationToken ct)
    {
        RequireBucket(bucket);
        NatsJSStream stream = await context.GetStreamAsync(StreamOf(bucket), ct).ConfigureAwait(false);
        return new NatsKVStore(context, stream, bucket);
    }

    /// <summary>Deletes a bucket and its contents.</summary>
    /// <exception cref="NatsJSApiException">It does not exist.</exception>
    public ValueTask DeleteStoreAsync(string bucket, CancellationToken ct)
    {
        RequireBucket(bucket);
        return context.DeleteStreamAsync(StreamOf(bucket), ct);
    }

    private static StreamConfig ToStream(NatsKVConfig config) => new()
    {
        Name = StreamOf(config.Bucket),
        Description = config.Description,
        Subjects = [$"$KV.{config.Bucket}.>"],
        Storage = config.Storage,
        Discard = StreamConfigDiscard.New,
        MaxMsgsPerSubject = config.History,
        MaxBytes = config.MaxBytes,
        MaxAge = config.MaxAge,
        DuplicateWindow = DuplicateWindow(config.MaxAge),
        NumReplicas = config.NumberOfReplicas,
        DenyDelete = true,
        AllowRollupHdrs = true,
        AllowDirect = true,
    };

    /// <summary>The server requires that the duplicate window not exceed the maximum age.</summary>
    private static TimeSpan? DuplicateWindow(TimeSpan maxAge) =>
        maxAge > TimeSpan.Zero && maxAge < TimeSpan.FromMinutes(2) ? maxAge : null;

    private static string StreamOf(string bucket) => $"KV_{bucket}";

    private static void RequireBucket(string bucket)
    {
        if (bucket.Length == 0 || !bucket.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        {
            throw new NatsKVException($"a bucket's name is letters, digits, dash and underscore: \"{bucket}\"");
        }
    }
}
