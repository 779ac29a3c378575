using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Swarm.Nats.JetStream;

namespace Swarm.Nats.ObjectStore;

/// <summary>A store of objects: bytes in chunks, found by name, verified by their hash when read.</summary>
[Obsolete("Use NATS.Client.ObjectStore.NatsObjStore.", DiagnosticId = "SWARM0001")]
public sealed class NatsObjStore
{
    private const int ChunkBytes = 128 * 1024;
    private const int ChunksInFlight = 8;
    private const string DigestPrefix = "SHA-256=";

    private readonly NatsJSContext _context;
    private readonly NatsJSStream _stream;
    private readonly bool _keepsAll;

    internal NatsObjStore(NatsJSContext context, NatsJSStream stream, string bucket)
    {
        _context = context;
        _stream = stream;
        _keepsAll = stream.Info.Config.DenyPurge == true;
        Bucket = bucket;
    }

    /// <summary>The store's name.</summary>
    public string Bucket { get; }

    /// <summary>Stores an object, replacing any with the same name.</summary>
    /// <param name="name">Any non-empty text.</param>
    /// <param name="content">The content, which is read to its end.</param>
    /// <param name="ct">Cancels the upload; the object then does not appear.</param>
    /// <returns>The stored object's metadata.</returns>
    /// <exception cref="NatsException">The upload failed; the previous object is unchanged.</exception>
    public async ValueTask<ObjectMetadata> PutAsync(string name, Stream content, CancellationToken ct)
    {
        RequireName(name);
        NatsJSStoredMsg? before = await MetaAsync(name, ct).ConfigureAwait(false);
        string nuid = Guid.NewGuid().ToString("N");
        ObjectMetadata stored;
        try
        {
            (long sizeBytes, int chunks, string digest) = await SendAsync(nuid, content, ct).ConfigureAwait(false);
            stored = new ObjectMetadata
            {
                Name = name,
                Bucket = Bucket,
                Nuid = nuid,
                Size = sizeBytes,
                Chunks = chunks,
                Digest = digest,
            };
            await PublishMetaAsync(stored, ct).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NatsException or IOException or OperationCanceledException)
        {
            await ForgetAsync(nuid).ConfigureAwait(false);
            throw;
        }

        if (before is not null)
        {
            await ForgetAsync(before).ConfigureAwait(false);
        }

        return stored;
    }

    /// <summary>Writes an object to a stream and verifies it.</summary>
    /// <param name="name">The object's name.</param>
    /// <param name="destination">The output stream; after an error it may hold partial content.</param>
    /// <param name="ct">Cancels the download.</param>
    /// <returns>The object's metadata.</returns>
    /// <exception cref="NatsObjNotFoundException">The object does not exist.</exception>
    /// <exception cref="NatsObjException">The content is corrupt.</exception>
    public async ValueTask<ObjectMetadata> GetAsync(string name, Stream destination, CancellationToken ct)
    {
        ObjectMetadata metadata = await GetInfoAsync(name, ct).ConfigureAwait(false);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        long sizeBytes = 0;
        if (metadata.Chunks > 0)
        {
            sizeBytes = await ReceiveAsync(metadata, destination, hash, ct).ConfigureAwait(false);
        }

        string digest = DigestOf(hash);
        return sizeBytes == metadata.Size && Normal(metadata.Digest) == Normal(digest)
            ? metadata
            : throw new NatsObjException(
                $"object {name} is damaged: {sizeBytes} bytes with {digest}, expected {metadata.Size} with "
                + $"{metadata.Digest}; put it again");
    }

    /// <summary>Gets an object's metadata.</summary>
    /// <exception cref="NatsObjNotFoundException">The object does not exist.</exception>
    public async ValueTask<ObjectMetadata> GetInfoAsync(string name, CancellationToken ct)
    {
        RequireName(name);
        NatsJSStoredMsg? msg = await MetaAsync(name, ct).ConfigureAwait(false);
        return msg is not null && Read(msg) is { Deleted: false } metadata
            ? metadata
            : throw new NatsObjNotFoundException(Bucket, name);
    }

    private async ValueTask<(long SizeBytes, int Chunks, string Digest)> SendAsync(
        string nuid, Stream content, CancellationToken ct)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var acks = new Queue<Task<NatsResult<PubAck>>>();
        byte[][] buffers = new byte[ChunksInFlight][];
        long sizeBytes = 0;
        var chunks = 0;
        while (true)
        {
            if (acks.Count == ChunksInFlight)
            {
                (await acks.Dequeue().ConfigureAwait(false)).GetValueOrThrow();
            }

            byte[] buffer = buffers[chunks % ChunksInFlight] ??= new byte[ChunkBytes];
            int read = await content.ReadAtLeastAsync(buffer, ChunkBytes, throwOnEndOfStream: false, ct)
                .ConfigureAwait(false);
            if (read == 0)
            {
                break;
            }

            hash.AppendData(buffer, 0, read);
            sizeBytes += read;
            chunks++;
            ReadOnlyMemory<byte> chunk = buffer.AsMemory(0, read);
            acks.Enqueue(_context.TryPublishAsync($"$O.{Bucket}.C.{nuid}", chunk, ct).AsTask());
        }

        while (acks.TryDequeue(out Task<NatsResult<PubAck>>? ack))
        {
            (await ack.ConfigureAwait(false)).GetValueOrThrow();
        }

        return (sizeBytes, chunks, DigestOf(hash));
    }

    private async ValueTask<long> ReceiveAsync(
        ObjectMetadata metadata, Stream destination, IncrementalHash hash, CancellationToken ct)
    {
        var opts = new NatsJSOrderedConsumerOpts
        {
            FilterSubject = $"$O.{Bucket}.C.{metadata.Nuid}",
            DeliverPolicy = ConsumerConfigDeliverPolicy.All,
            NamePrefix = "obj",
        };
        var feed = new OrderedFeed<ReadOnlyMemory<byte>>(_context, _stream.Info.Config.Name, opts);
        await using (feed.ConfigureAwait(false))
        {
            ulong present = await feed.OpenAsync(ct).ConfigureAwait(false);
            if (present < (ulong)metadata.Chunks)
            {
                throw new NatsObjException(
                    $"object {metadata.Name} has {present} of {metadata.Chunks} chunks; put it again");
            }

            long sizeBytes = 0;
            for (var i = 0; i < metadata.Chunks; i++)
            {
                NatsJSMsg<ReadOnlyMemory<byte>> msg = await feed.NextAsync(ct).ConfigureAwait(false);
                hash.AppendData(msg.Data.Span);
                sizeBytes += msg.Data.Length;
                await destination.WriteAsync(msg.Data, ct).ConfigureAwait(false);
            }

            return sizeBytes;
        }
    }

    private async ValueTask PublishMetaAsync(ObjectMetadata metadata, CancellationToken ct)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(metadata, ObjectStoreJson.Default.ObjectMetadata);
        var opts = new NatsJSPubOpts { Rollup = _keepsAll ? null : "sub" };
        await _context.PublishAsync(MetaSubject(metadata.Name), body, opts, headers: null, ct).ConfigureAwait(false);
    }

    private ValueTask<NatsJSStoredMsg?> MetaAsync(string name, CancellationToken ct) =>
        _stream.GetAsync(new StreamMsgGetRequest { LastBySubj = MetaSubject(name) }, ct);

    private async ValueTask PurgeChunksAsync(string nuid, CancellationToken ct)
    {
        if (!_keepsAll)
        {
            var request = new StreamPurgeRequest { Filter = $"$O.{Bucket}.C.{nuid}" };
            await _stream.PurgeAsync(request, ct).ConfigureAwait(false);
        }
    }

    private async ValueTask ForgetAsync(NatsJSStoredMsg replaced)
    {
        try
        {
            if (Read(replaced) is { Deleted: false } old)
            {
                await ForgetAsync(old.Nuid).ConfigureAwait(false);
            }
        }
        catch (NatsObjException)
        {
            // The replaced metadata is invalid, so it names no chunks to purge.
        }
    }

    /// <summary>
    /// Purges orphaned chunks, even if the caller has canceled. Chunks that cannot be purged are left to expire.
    /// </summary>
    private async ValueTask ForgetAsync(string nuid)
    {
        try
        {
            using var limit = new CancellationTokenSource(
                _context.Connection.Opts.RequestTimeout, _context.Connection.Opts.TimeProvider);
            await PurgeChunksAsync(nuid, limit.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NatsException or OperationCanceledException or ObjectDisposedException)
        {
            // A writer may lack permission to purge, and this error must not hide an earlier failure.
        }
    }

    private string MetaSubject(string name) =>
        $"$O.{Bucket}.M.{Base64Url(Encoding.UTF8.GetBytes(name))}";

    private static ObjectMetadata Read(NatsJSStoredMsg msg) => Parse(msg.Data.Span) with { MTime = msg.Timestamp };

    private static ObjectMetadata Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ObjectStoreJson.Default.ObjectMetadata)
                ?? throw new NatsObjException("an object's metadata is null: put it again");
        }
        catch (JsonException e)
        {
            throw new NatsObjException("an object's metadata cannot be read: put it again", e);
        }
    }

    private static string DigestOf(IncrementalHash hash) => DigestPrefix + Base64Url(hash.GetHashAndReset());

    /// <summary>Padded, as other clients write it.</summary>
    private static string Base64Url(byte[] bytes)
    {
        string text = System.Buffers.Text.Base64Url.EncodeToString(bytes);
        return text.PadRight((text.Length + 3) / 4 * 4, '=');
    }

    private static string? Normal(string? digest) => digest?.TrimEnd('=');

    private static void RequireName(string name)
    {
        if (name.Length == 0)
        {
            throw new NatsObjException("an object needs a name");
        }
    }
}
