using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Swarm.Nats.Adapters;
using Official = NATS.Client.Core;
using OfficialJS = NATS.Client.JetStream;

namespace Swarm.Nats.JetStream;

/// <summary>JetStream operations over a connection.</summary>
/// <remarks>Publish throws on failure; TryPublish returns the failure, for callers that expect some.</remarks>
[Obsolete("Use NATS.Client.JetStream.NatsJSContext.", DiagnosticId = "SWARM0001")]
public sealed class NatsJSContext
{
    private const int FirstShare = 8;
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReloadPause = TimeSpan.FromMilliseconds(20);
    private static readonly string[] s_repeatable = ["STREAM.INFO.", "STREAM.MSG.GET.", "CONSUMER.CREATE."];

    private static readonly OfficialJS.NatsJSPubOpts s_once =
        new() { RetryAttempts = 1, RetryWaitBetweenAttempts = TimeSpan.Zero };

    private readonly TimeSpan _timeout;

    /// <summary>Uses the server's own JetStream over a shared connection.</summary>
    public NatsJSContext(NatsConnection connection)
        : this(connection, new NatsJSOpts())
    {
    }

    /// <summary>Uses the JetStream that the options select, over a shared connection.</summary>
    public NatsJSContext(NatsConnection connection, NatsJSOpts opts)
    {
        Connection = connection;
        Opts = opts;
        _timeout = opts.RequestTimeout ?? connection.Opts.RequestTimeout;
    }

    /// <summary>The underlying connection.</summary>
    public NatsConnection Connection { get; }

    /// <summary>The options of this context.</summary>
    public NatsJSOpts Opts { get; }

    /// <summary>
    /// Publishes a message and waits until a stream has stored it. A canceled publish may still be stored.
    /// </summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <exception cref="NatsJSApiException">The stream rejected it; it is not stored.</exception>
    /// <exception cref="NatsException">Any other failure; it may or may not be stored.</exception>
    public ValueTask<PubAck> PublishAsync<T>(string subject, T data, CancellationToken ct) =>
        PublishAsync(subject, data, opts: null, headers: null, ct);

    /// <summary>
    /// Publishes with optional conditions and headers, and waits until a stream has stored it. A canceled publish may
    /// still be stored.
    /// </summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <exception cref="NatsException">As for the shorter overload.</exception>
    public async ValueTask<PubAck> PublishAsync<T>(
        string subject, T data, NatsJSPubOpts? opts, NatsHeaders? headers, CancellationToken ct) =>
        (await TryPublishAsync(subject, data, opts, headers, ct).ConfigureAwait(false)).GetValueOrThrow();

    /// <summary>
    /// Publishes a message. The result is stored, rejected (a <see cref="NatsJSApiException"/>) or unknown (any other
    /// exception). Overlapping calls are pipelined in order. Do not modify the payload until the call completes; a
    /// canceled publish may still be stored.
    /// </summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <returns>A task that may be awaited once.</returns>
    /// <exception cref="NatsException">The message was malformed or too large, and was not sent.</exception>
    public ValueTask<NatsResult<PubAck>> TryPublishAsync<T>(string subject, T data, CancellationToken ct) =>
        TryPublishAsync(subject, data, opts: null, headers: null, ct);

    /// <summary>Like the shorter overload, with optional conditions and headers.</summary>
    /// <typeparam name="T">byte[], ReadOnlyMemory of bytes, or string.</typeparam>
    /// <returns>A task that may be awaited once.</returns>
    /// <exception cref="NatsException">The message was malformed or too large, and was not sent.</exception>
    public ValueTask<NatsResult<PubAck>> TryPublishAsync<T>(
        string subject, T data, NatsJSPubOpts? opts, NatsHeaders? headers, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        headers = opts?.ToHeaders(headers) ?? headers;
        ReadOnlyMemory<byte> payload = Connection.Prepare(subject, data, headers);
        return StoreAsync(subject, payload, Conversions.ToOfficial(headers), ct);
    }

    /// <summary>Creates a stream.</summary>
    /// <exception cref="NatsJSApiException">It exists with another configuration, or cannot be created.</exception>
    /// <exception cref="NatsJSConfigEchoException">
    /// It was created, but the server is too old for some settings.
    /// </exception>
    public ValueTask<NatsJSStream> CreateStreamAsync(StreamConfig config, CancellationToken ct) =>
        SetStreamAsync("CREATE", config, ct);

    /// <summary>Updates a stream.</summary>
    /// <exception cref="NatsJSApiException">It does not exist, or the change is not allowed.</exception>
    /// <exception cref="NatsJSConfigEchoException">
    /// It was updated, but the server is too old for some settings.
    /// </exception>
    public ValueTask<NatsJSStream> UpdateStreamAsync(StreamConfig config, CancellationToken ct) =>
        SetStreamAsync("UPDATE", config, ct);

    /// <summary>Creates a stream, or updates it if it exists with another configuration.</summary>
    /// <exception cref="NatsJSException">Neither is possible.</exception>
    public async ValueTask<NatsJSStream> CreateOrUpdateStreamAsync(StreamConfig config, CancellationToken ct)
    {
        try
        {
            return await CreateStreamAsync(config, ct).ConfigureAwait(false);
        }
        catch (NatsJSApiException e) when (e.Error.ErrCode == ApiError.StreamNameExists)
        {
            return await UpdateStreamAsync(config, ct).ConfigureAwait(false);
        }
    }

    /// <summary>Looks up a stream by name.</summary>
    /// <exception cref="NatsJSApiException">It does not exist.</exception>
    public async ValueTask<NatsJSStream> GetStreamAsync(string stream, CancellationToken ct) =>
        new(this, await CallAsync($"STREAM.INFO.{stream}", [], JetStreamJson.Default.StreamInfo, ct)
            .ConfigureAwait(false));

    /// <summary>Creates an ordered consumer of a stream. The broker is not contacted until it is read.</summary>
    public NatsJSOrderedConsumer CreateOrderedConsumer(string stream, NatsJSOrderedConsumerOpts opts) =>
        new(this, stream, opts);

    /// <summary>Deletes a stream and its messages.</summary>
    /// <exception cref="NatsJSApiException">It does not exist.</exception>
    public async ValueTask DeleteStreamAsync(string stream, CancellationToken ct) =>
        await CallAsync($"STREAM.DELETE.{stream}", [], JetStreamJson.Default.SuccessResponse, ct).ConfigureAwait(false);

    /// <summary>The names of all streams, unordered.</summary>
    public async ValueTask<IReadOnlyList<string>> ListStreamNamesAsync(CancellationToken ct)
    {
        var names = new List<string>();
        while (true)
        {
            byte[] body = JetStreamJson.Bytes(
                new StreamNamesRequest(names.Count), JetStreamJson.Default.StreamNamesRequest);
            StreamNamesResponse page = await CallAsync(
                "STREAM.NAMES", body, JetStreamJson.Default.StreamNamesResponse, ct).ConfigureAwait(false);
            names.AddRange(page.Streams ?? []);
            if (names.Count >= page.Total || page.Streams is not { Length: > 0 })
            {
                return names;
            }
        }
    }

    /// <summary>A context whose request timeout is at most the given one.</summary>
    internal NatsJSContext Within(TimeSpan limit) =>
        limit < _timeout ? new(Connection, Opts with { RequestTimeout = limit }) : this;

    /// <summary>Calls the API and parses the response.</summary>
    /// <exception cref="NatsJSApiException">The server rejected the request.</exception>
    internal async ValueTask<T> CallAsync<T>(string verb, byte[] body, JsonTypeInfo<T> type, CancellationToken ct)
    {
        byte[] answer = await AskAsync(verb, body, ct).ConfigureAwait(false);
        return JsonSerializer.Deserialize(answer, type) ?? throw new NatsJSException($"{verb} was answered with null");
    }

    /// <summary>Calls the API and compares the configuration in the response with the requested one.</summary>
    internal async ValueTask<T> ConfigureAsync<T>(
        (string Verb, string What, byte[] Body) request, JsonElement asked, JsonTypeInfo<T> type, CancellationToken ct)
    {
        byte[] answer = await AskAsync(request.Verb, request.Body, ct).ConfigureAwait(false);
        using JsonDocument document = JsonDocument.Parse(answer);
        ConfigEcho.Check(request.What, asked, document.RootElement.GetProperty("config"));
        return document.Deserialize(type) ?? throw new NatsJSException($"{request.Verb} was answered with null");
    }

    private async ValueTask<byte[]> AskAsync(string verb, byte[] body, CancellationToken ct)
    {
        TimeProvider clock = Connection.Opts.TimeProvider;
        long began = clock.GetTimestamp();
        while (true)
        {
            try
            {
                NatsMsg<byte[]> answer = await RequestAsync(verb, body, ct).ConfigureAwait(false);
                ApiEnvelope? envelope = JsonSerializer.Deserialize(answer.Data, JetStreamJson.Default.ApiEnvelope);
                return envelope?.Error is { } error ? throw new NatsJSApiException(error) : answer.Data;
            }
            catch (NatsException e) when (IsReloading(e) && clock.GetElapsedTime(began) < ReloadTimeout)
            {
                await Task.Delay(ReloadPause, clock, ct).ConfigureAwait(false);
            }
        }
    }

    // During a configuration reload, the server briefly has no responders or no JetStream for the account. The request
    // was not executed.
    private static bool IsReloading(NatsException e) =>
        e is NatsNoRespondersException or NatsJSApiException { Error.ErrCode: ApiError.NotEnabledForAccount };

    // A reloading server silently drops requests between accounts, so idempotent requests are retried once within the
    // timeout.
    private async ValueTask<NatsMsg<byte[]>> RequestAsync(string verb, byte[] body, CancellationToken ct)
    {
        TimeSpan first = s_repeatable.Any(one => verb.StartsWith(one, StringComparison.Ordinal))
            ? _timeout / FirstShare : _timeout;
        try
        {
            return await AskOnceAsync(first).ConfigureAwait(false);
        }
        catch (NatsNoReplyException) when (first < _timeout)
        {
            return await AskOnceAsync(_timeout - first).ConfigureAwait(false);
        }

        ValueTask<NatsMsg<byte[]>> AskOnceAsync(TimeSpan limit) => Connection
            .RequestAsync<byte[], byte[]>($"{Opts.ApiPrefix}.{verb}", body, headers: null, limit, ct);
    }

    private async ValueTask<NatsJSStream> SetStreamAsync(string verb, StreamConfig config, CancellationToken ct)
    {
        JsonElement asked = JsonSerializer.SerializeToElement(config, JetStreamJson.Default.StreamConfig);
        byte[] body = JetStreamJson.Bytes(config, JetStreamJson.Default.StreamConfig);
        StreamInfo info = await ConfigureAsync(
            ($"STREAM.{verb}.{config.Name}", $"stream {config.Name}", body),
            asked,
            JetStreamJson.Default.StreamInfo,
            ct)
            .ConfigureAwait(false);
        return new NatsJSStream(this, info);
    }

    private async ValueTask<NatsResult<PubAck>> StoreAsync(
        string subject, ReadOnlyMemory<byte> payload, Official.NatsHeaders? headers, CancellationToken ct)
    {
        try
        {
            OfficialJS.Models.PubAckResponse ack = await Connection.Outbox.RequestAsync(
                token => Connection.JetStream.PublishAsync(
                    subject, payload, opts: s_once, headers: headers, cancellationToken: token),
                _timeout,
                ct).ConfigureAwait(false);
            return ack switch
            {
                { Error: { } error } =>
                    new(new NatsJSApiException(new ApiError(error.Code, error.ErrCode, error.Description ?? ""))),
                { Seq: > 0 } => new(new PubAck(ack.Stream ?? "", ack.Seq, ack.Duplicate)),
                _ => new(NotAnAck()),
            };
        }
        catch (NatsException e)
        {
            // The client has no time limit of its own, so "no response" can only mean that there is no responder.
            return new(e.InnerException switch
            {
                OfficialJS.NatsJSPublishNoResponseException => new NatsNoRespondersException(),
                OfficialJS.NatsJSException => NotAnAck(),
                _ => e,
            });
        }

        static NatsJSException NotAnAck() =>
            new("the reply to a publish did not come from a stream: is another client replying on this subject?");
    }
}
