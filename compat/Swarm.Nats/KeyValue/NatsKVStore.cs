using System.Buffers;
using Swarm.Nats.JetStream;

namespace Swarm.Nats.KeyValue;

/// <summary>A key-value bucket: the latest value of each key, with a monotonically increasing revision.</summary>
[Obsolete("Use NATS.Client.KeyValueStore.NatsKVStore.", DiagnosticId = "SWARM0001")]
public sealed class NatsKVStore
{
    private const string OperationHeader = "KV-Operation";
    private static readonly SearchValues<char> KeyChars = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_/=.");

    private readonly NatsJSContext _context;
    private readonly NatsJSStream _stream;

    internal NatsKVStore(NatsJSContext context, NatsJSStream stream, string bucket)
    {
        _context = context;
        _stream = stream;
        Bucket = bucket;
    }

    /// <summary>The bucket's name.</summary>
    public string Bucket { get; }

    internal string StreamName => _stream.Info.Config.Name;

    /// <summary>Stores a value unconditionally.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="key">Letters, digits and -_/=. without a dot at either end.</param>
    /// <param name="value">The value.</param>
    /// <param name="ct">Cancels the wait; the value may still be stored.</param>
    /// <returns>The new revision.</returns>
    /// <exception cref="NatsJSApiException">The bucket rejected the value; it is not stored.</exception>
    /// <exception cref="NatsException">Any other failure; the outcome is unknown.</exception>
    public async ValueTask<ulong> PutAsync<T>(string key, T value, CancellationToken ct)
    {
        PubAck ack = await _context.PublishAsync(KeySubject(key), value, ct).ConfigureAwait(false);
        return ack.Sequence;
    }

    /// <summary>Stores a value if the key has none.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="ct">Cancels the wait; the value may still be stored.</param>
    /// <returns>The new revision.</returns>
    /// <exception cref="NatsKVCreateException">The key exists.</exception>
    /// <exception cref="NatsException">The outcome is unknown.</exception>
    public async ValueTask<ulong> CreateAsync<T>(string key, T value, CancellationToken ct) =>
        (await TryCreateAsync(key, value, ct).ConfigureAwait(false)).GetValueOrThrow();

    /// <summary>Like <see cref="CreateAsync"/>, but returns errors instead of throwing them.</summary>
    /// <returns>
    /// The revision, a <see cref="NatsKVCreateException"/>, or another error if the outcome is unknown.
    /// </returns>
    public async ValueTask<NatsResult<ulong>> TryCreateAsync<T>(string key, T value, CancellationToken ct)
    {
        NatsResult<ulong> first = await TryUpdateAsync(key, value, revision: 0, ct).ConfigureAwait(false);
        if (first.Error is not NatsKVWrongLastRevisionException)
        {
            return first;
        }

        // The key has an entry, but it may be a delete marker, over which the key can be created.
        NatsJSStoredMsg? last = await LastAsync(KeySubject(key), ct).ConfigureAwait(false);
        if (last is not null && OperationOf(last.Headers) == NatsKVOperation.Put)
        {
            return new NatsResult<ulong>(new NatsKVCreateException(key));
        }

        NatsResult<ulong> second = await TryUpdateAsync(key, value, last?.Sequence ?? 0, ct).ConfigureAwait(false);
        return second.Error is NatsKVWrongLastRevisionException
            ? new NatsResult<ulong>(new NatsKVCreateException(key))
            : second;
    }

    /// <summary>Stores a value if the key still has the given revision.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="revision">The expected revision; 0 if the key never existed.</param>
    /// <param name="ct">Cancels the wait; the value may still be stored.</param>
    /// <returns>The new revision.</returns>
    /// <exception cref="NatsKVWrongLastRevisionException">Another writer has changed the key.</exception>
    /// <exception cref="NatsException">The outcome is unknown.</exception>
    public async ValueTask<ulong> UpdateAsync<T>(string key, T value, ulong revision, CancellationToken ct) =>
        (await TryUpdateAsync(key, value, revision, ct).ConfigureAwait(false)).GetValueOrThrow();

    /// <summary>Like <see cref="UpdateAsync"/>, but returns errors instead of throwing them.</summary>
    /// <returns>
    /// The revision, a <see cref="NatsKVWrongLastRevisionException"/>, or another error if the outcome is unknown.
    /// </returns>
    public async ValueTask<NatsResult<ulong>> TryUpdateAsync<T>(
        string key, T value, ulong revision, CancellationToken ct)
    {
        var opts = new NatsJSPubOpts { ExpectedLastSubjectSequence = revision };
        NatsResult<PubAck> ack = await _context.TryPublishAsync(KeySubject(key), value, opts, headers: null, ct)
            .ConfigureAwait(false);
        return ack switch
        {
            { Success: true } => new NatsResult<ulong>(ack.Value.Sequence),
            { Error: NatsJSApiException { Error.ErrCode: ApiError.WrongLastSequence } e } =>
                new NatsResult<ulong>(new NatsKVWrongLastRevisionException(key, e)),
            _ => new NatsResult<ulong>(ack.Error!),
        };
    }

    /// <summary>Gets a key's current value and revision.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <exception cref="NatsKVKeyNotFoundException">The key has no value.</exception>
    /// <exception cref="NatsException">The broker did not respond.</exception>
    public async ValueTask<NatsKVEntry<T>> GetEntryAsync<T>(string key, CancellationToken ct) =>
        (await TryGetEntryAsync<T>(key, ct).ConfigureAwait(false)).GetValueOrThrow();

    /// <summary>Like <see cref="GetEntryAsync"/>, but returns a missing key as an error result.</summary>
    /// <returns>The entry, or a <see cref="NatsKVKeyNotFoundException"/>.</returns>
    /// <exception cref="NatsException">The broker did not respond.</exception>
    public async ValueTask<NatsResult<NatsKVEntry<T>>> TryGetEntryAsync<T>(string key, CancellationToken ct)
    {
        NatsJSStoredMsg? msg = await LastAsync(KeySubject(key), ct).ConfigureAwait(false);
        if (msg is null || OperationOf(msg.Headers) != NatsKVOperation.Put)
        {
            return new NatsResult<NatsKVEntry<T>>(new NatsKVKeyNotFoundException(Bucket, key));
        }

        T value = NatsSerializers.Read<T>(new ReadOnlySequence<byte>(msg.Data));
        return new NatsResult<NatsKVEntry<T>>(
            new NatsKVEntry<T>(Bucket, key, value, msg.Sequence, msg.Timestamp, NatsKVOperation.Put, Delta: 0));
    }

    /// <summary>Deletes a key. Watchers are notified, and earlier values stay in the history.</summary>
    /// <param name="key">The key.</param>
    /// <param name="ct">Cancels the wait; the key may still be deleted.</param>
    /// <exception cref="NatsException">The outcome is unknown.</exception>
    public ValueTask DeleteAsync(string key, CancellationToken ct) => MarkAsync(key, "DEL", new NatsJSPubOpts(), ct);

    /// <summary>Deletes a key if it still has the given revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The expected revision.</param>
    /// <param name="ct">Cancels the wait; the key may still be deleted.</param>
    /// <exception cref="NatsKVWrongLastRevisionException">Another writer has changed the key.</exception>
    /// <exception cref="NatsException">The outcome is unknown.</exception>
    public ValueTask DeleteAsync(string key, ulong revision, CancellationToken ct) =>
        MarkAsync(key, "DEL", new NatsJSPubOpts { ExpectedLastSubjectSequence = revision }, ct);

    /// <summary>Deletes a key and its history.</summary>
    /// <param name="key">The key.</param>
    /// <param name="ct">Cancels the wait; the key may still be deleted.</param>
    /// <exception cref="NatsException">The outcome is unknown.</exception>
    public ValueTask PurgeAsync(string key, CancellationToken ct) =>
        MarkAsync(key, "PURGE", new NatsJSPubOpts { Rollup = "sub" }, ct);

    /// <summary>Streams the current entries (Delta counts down to 0) and then changes, across reconnects.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <param name="keys">A key or a wildcard; "&gt;" for all.</param>
    /// <param name="opts">The watch options.</param>
    /// <param name="ct">Stops watching.</param>
    /// <returns>The entries in revision order.</returns>
    /// <exception cref="NatsJSException">The bucket was deleted.</exception>
    public IAsyncEnumerable<NatsKVEntry<T>> WatchAsync<T>(string keys, NatsKVWatchOpts opts, CancellationToken ct) =>
        new NatsKVWatcher<T>(_context, this, keys, opts).WatchAsync(ct);

    /// <summary>Lists the keys that have a value, oldest value first.</summary>
    /// <exception cref="NatsException">The broker did not respond.</exception>
    public async IAsyncEnumerable<string> GetKeysAsync(
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken ct)
    {
        var opts = new NatsKVWatchOpts { IgnoreDeletes = true, MetaOnly = true };
        var watcher = new NatsKVWatcher<ReadOnlyMemory<byte>>(_context, this, ">", opts);
        await foreach (NatsKVEntry<ReadOnlyMemory<byte>> entry in watcher.ReadPresentAsync(ct).ConfigureAwait(false))
        {
            yield return entry.Key;
        }
    }

    /// <summary>Lists a key's retained history, oldest first, including deletions.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <exception cref="NatsException">The broker did not respond.</exception>
    public IAsyncEnumerable<NatsKVEntry<T>> HistoryAsync<T>(string key, CancellationToken ct) =>
        new NatsKVWatcher<T>(_context, this, key, new NatsKVWatchOpts { IncludeHistory = true }).ReadPresentAsync(ct);

    internal string SubjectOf(string keys) => $"$KV.{Bucket}.{keys}";

    internal static NatsKVOperation OperationOf(NatsHeaders? headers) =>
        headers is not null && headers.TryGetLastValue(OperationHeader, out string? operation)
            ? operation switch
            {
                "DEL" => NatsKVOperation.Del,
                "PURGE" => NatsKVOperation.Purge,
                _ => NatsKVOperation.Put,
            }
            : NatsKVOperation.Put;

    private async ValueTask MarkAsync(string key, string operation, NatsJSPubOpts opts, CancellationToken ct)
    {
        var headers = new NatsHeaders { { OperationHeader, operation } };
        NatsResult<PubAck> ack = await _context
            .TryPublishAsync(KeySubject(key), ReadOnlyMemory<byte>.Empty, opts, headers, ct).ConfigureAwait(false);
        if (ack.Error is NatsJSApiException { Error.ErrCode: ApiError.WrongLastSequence } e)
        {
            throw new NatsKVWrongLastRevisionException(key, e);
        }

        ack.GetValueOrThrow();
    }

    /// <summary>Reads a replicated bucket from its leader, so that a value just written is visible.</summary>
    private ValueTask<NatsJSStoredMsg?> LastAsync(string subject, CancellationToken ct)
    {
        var request = new StreamMsgGetRequest { LastBySubj = subject };
        return _stream.Info.Config.NumReplicas > 1 || _stream.Info.Config.AllowDirect != true
            ? _stream.GetAsync(request, ct)
            : _stream.GetDirectAsync(request, ct);
    }

    private string KeySubject(string key)
    {
        bool wrong = key.Length == 0 || key[0] == '.' || key[^1] == '.' || key.Contains("..", StringComparison.Ordinal);
        return wrong || key.AsSpan().ContainsAnyExcept(KeyChars)
            ? throw new NatsKVException(
                $"a key must consist of letters, digits and -_/=. without a dot at either end: \"{key}\"")
            : SubjectOf(key);
    }
}
