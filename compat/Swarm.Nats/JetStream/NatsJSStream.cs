using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Swarm.Nats.Adapters;

namespace Swarm.Nats.JetStream;

/// <summary>A stream: an ordered sequence of stored messages.</summary>
[Obsolete("Use NATS.Client.JetStream.NatsJSStream.", DiagnosticId = "SWARM0001")]
public sealed class NatsJSStream
{
    private readonly NatsJSContext _context;

    internal NatsJSStream(NatsJSContext context, StreamInfo info)
    {
        _context = context;
        Info = info;
    }

    /// <summary>The configuration and state as of the last refresh.</summary>
    public StreamInfo Info { get; private set; }

    private string Name => Info.Config.Name;

    /// <summary>Refreshes <see cref="Info"/>.</summary>
    /// <exception cref="NatsJSApiException">The stream no longer exists.</exception>
    public async ValueTask RefreshAsync(CancellationToken ct) =>
        Info = await _context.CallAsync($"STREAM.INFO.{Name}", [], JetStreamJson.Default.StreamInfo, ct)
            .ConfigureAwait(false);

    /// <summary>Gets a message from the stream's leader; null if there is none.</summary>
    /// <exception cref="NatsException">The broker refused or did not reply.</exception>
    public async ValueTask<NatsJSStoredMsg?> GetAsync(StreamMsgGetRequest request, CancellationToken ct)
    {
        try
        {
            byte[] body = JetStreamJson.Bytes(request, JetStreamJson.Default.StreamMsgGetRequest);
            StoredMsgResponse answer = await _context
                .CallAsync($"STREAM.MSG.GET.{Name}", body, JetStreamJson.Default.StoredMsgResponse, ct)
                .ConfigureAwait(false);
            StoredMsgResponse.Body msg = answer.Message;
            NatsHeaders? headers =
                msg.Hdrs is null ? null : Conversions.ToHeaders(new ReadOnlySequence<byte>(msg.Hdrs));
            return new NatsJSStoredMsg(msg.Subject, msg.Seq, msg.Time, headers, msg.Data ?? []);
        }
        catch (NatsJSApiException e) when (e.Error.ErrCode == ApiError.MessageNotFound)
        {
            return null;
        }
    }

    /// <summary>Gets a message from any replica, which is cheaper but may be stale; null if there is none.</summary>
    /// <exception cref="NatsException">The stream lacks AllowDirect, or the broker did not reply.</exception>
    public async ValueTask<NatsJSStoredMsg?> GetDirectAsync(StreamMsgGetRequest request, CancellationToken ct)
    {
        if (Info.Config.AllowDirect != true)
        {
            throw new NatsJSException($"stream {Name} was created without AllowDirect: set it, or use GetAsync");
        }

        byte[] body = JetStreamJson.Bytes(request, JetStreamJson.Default.StreamMsgGetRequest);
        NatsMsg<byte[]> answer = await _context.Connection
            .RequestAsync<byte[], byte[]>($"{_context.Opts.ApiPrefix}.DIRECT.GET.{Name}", body, ct)
            .ConfigureAwait(false);
        return answer.Headers switch
        {
            { Code: 404 } => null,
            { Code: 0 } headers => ReadDirect(headers, answer.Data),
            var other => throw new NatsJSException(
                $"the broker refused a direct get: {other?.Code} {other?.MessageText}"),
        };
    }

    /// <summary>Purges messages and returns their number.</summary>
    /// <exception cref="NatsJSApiException">The stream denies purging.</exception>
    public async ValueTask<ulong> PurgeAsync(StreamPurgeRequest request, CancellationToken ct)
    {
        byte[] body = JetStreamJson.Bytes(request, JetStreamJson.Default.StreamPurgeRequest);
        StreamPurgeResponse answer = await _context
            .CallAsync($"STREAM.PURGE.{Name}", body, JetStreamJson.Default.StreamPurgeResponse, ct)
            .ConfigureAwait(false);
        return answer.Purged;
    }

    /// <summary>Deletes one message and overwrites its bytes.</summary>
    /// <exception cref="NatsJSApiException">It does not exist, or the stream denies deletion.</exception>
    public async ValueTask DeleteMessageAsync(ulong sequence, CancellationToken ct)
    {
        byte[] body = JetStreamJson.Bytes(
            new MsgDeleteRequest(sequence, NoErase: false), JetStreamJson.Default.MsgDeleteRequest);
        await _context.CallAsync($"STREAM.MSG.DELETE.{Name}", body, JetStreamJson.Default.SuccessResponse, ct)
            .ConfigureAwait(false);
    }

    /// <summary>Creates or updates a pull consumer.</summary>
    /// <exception cref="NatsJSApiException">It exists and the change is not allowed.</exception>
    /// <exception cref="NatsJSConfigEchoException">
    /// It was created, but the server is too old for some settings.
    /// </exception>
    public async ValueTask<NatsJSConsumer> CreateOrUpdateConsumerAsync(ConsumerConfig config, CancellationToken ct) =>
        new(_context, await SetConsumerAsync(_context, Name, config, ct).ConfigureAwait(false));

    /// <summary>Looks up a consumer by name.</summary>
    /// <exception cref="NatsJSApiException">It does not exist.</exception>
    public async ValueTask<NatsJSConsumer> GetConsumerAsync(string consumer, CancellationToken ct) =>
        new(_context, await _context
            .CallAsync($"CONSUMER.INFO.{Name}.{consumer}", [], JetStreamJson.Default.ConsumerInfo, ct)
            .ConfigureAwait(false));

    /// <summary>Deletes a consumer.</summary>
    /// <exception cref="NatsJSApiException">It does not exist.</exception>
    public async ValueTask DeleteConsumerAsync(string consumer, CancellationToken ct) =>
        await _context.CallAsync($"CONSUMER.DELETE.{Name}.{consumer}", [], JetStreamJson.Default.SuccessResponse, ct)
            .ConfigureAwait(false);

    internal static ValueTask<ConsumerInfo> SetConsumerAsync(
        NatsJSContext context, string stream, ConsumerConfig config, CancellationToken ct)
    {
        // The subjects that nats-server 2.9 understands: a separate one for durable consumers, and the filter appended
        // for others.
        string verb = config.DurableName is not null
            ? $"CONSUMER.DURABLE.CREATE.{stream}.{config.DurableName}"
            : config.FilterSubject is null
                ? $"CONSUMER.CREATE.{stream}.{RequireName(config)}"
                : $"CONSUMER.CREATE.{stream}.{RequireName(config)}.{config.FilterSubject}";
        byte[] body = JetStreamJson.Bytes(
            new ConsumerCreateRequest(stream, config), JetStreamJson.Default.ConsumerCreateRequest);
        JsonElement asked = JsonSerializer.SerializeToElement(config, JetStreamJson.Default.ConsumerConfig);
        string what = $"consumer {config.DurableName ?? config.Name} of stream {stream}";
        return context.ConfigureAsync((verb, what, body), asked, JetStreamJson.Default.ConsumerInfo, ct);
    }

    private static string RequireName(ConsumerConfig config) =>
        config.Name ?? throw new NatsJSException("a consumer needs a DurableName, or a Name if it is ephemeral");

    private static NatsJSStoredMsg ReadDirect(NatsHeaders headers, byte[] data)
    {
        var own = new NatsHeaders();
        own.Fields.AddRange(headers.Fields.Where(field => !IsPlace(field.Key)));
        return new NatsJSStoredMsg(
            headers["Nats-Subject"],
            ulong.Parse(headers["Nats-Sequence"], CultureInfo.InvariantCulture),
            DateTimeOffset.Parse(headers["Nats-Time-Stamp"], CultureInfo.InvariantCulture),
            own.Count == 0 ? null : own,
            data);
    }

    private static bool IsPlace(string header) =>
        header is "Nats-Stream" or "Nats-Subject" or "Nats-Sequence" or "Nats-Time-Stamp" or "Nats-Last-Sequence";
}
