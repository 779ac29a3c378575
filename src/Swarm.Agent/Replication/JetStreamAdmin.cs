using System.Text;
using System.Text.Json.Nodes;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.EventLog.Connection;

namespace Swarm.Agent.Replication;

/// <summary>
/// The administrative requests of JetStream that the client library lacks, such as snapshots. Configurations stay JSON,
/// so that settings which this version does not know survive a copy.
/// </summary>
/// <remarks>
/// Every method throws <see cref="NatsException"/> if the server refuses or does not reply. The requests of a backup or
/// restore are repeated if a reload of the server loses them; the others belong to loops that try again.
/// </remarks>
internal sealed class JetStreamAdmin(BrokerConnection connection)
{
    private const string Api = "$JS.API.";
    private const int ChunkBytes = 128 << 10;

    private static readonly TimeSpan s_queryTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_restoreTimeout = TimeSpan.FromMinutes(30);

    /// <summary>A stream's configuration, state and cluster; null if it does not exist.</summary>
    internal async Task<JsonNode?> InfoAsync(string stream, CancellationToken cancellationToken)
    {
        try
        {
            return await connection.QueryAsync(
                token => AskAsync($"{Api}STREAM.INFO.{stream}", null, token), cancellationToken, s_queryTimeout);
        }
        catch (NatsJSApiException none) when (none.Error.ErrCode == BrokerErrors.StreamNotFound)
        {
            return null;
        }
    }

    internal Task UpdateAsync(JsonNode config, CancellationToken cancellationToken) =>
        RequestAsync($"{Api}STREAM.UPDATE.{config["name"]}", config, BrokerConnection.ApiTimeout, cancellationToken);

    internal async Task DeleteAsync(string stream, CancellationToken cancellationToken) =>
        await connection.RepeatIfLostAsync(
            async token => await InfoAsync(stream, token) is null
                ? null : await ChangeAsync($"{Api}STREAM.DELETE.{stream}", null, token),
            cancellationToken);

    /// <summary>Removes the messages below a sequence, which must be in the stream.</summary>
    internal Task PurgeBelowAsync(string stream, ulong sequence, CancellationToken cancellationToken)
    {
        // nats-server 2.9 and 2.10 remove all messages when asked for those below 1.
        Invariant.That(sequence > 1, "a purge keeps the entry of a snapshot");
        return PurgeAsync(stream, new JsonObject { ["seq"] = sequence }, cancellationToken);
    }

    /// <summary>Removes the messages of one subject.</summary>
    internal Task PurgeSubjectAsync(string stream, string subject, CancellationToken cancellationToken) =>
        subject.Split('.').Any(token => token is "*" or ">") ? Task.CompletedTask
        : PurgeAsync(stream, new JsonObject { ["filter"] = subject }, cancellationToken);

    /// <summary>
    /// Removes the messages of one subject, and has the server overwrite them. A purge would leave their bytes in its
    /// files until those are compacted, but it is all that a stream with <c>deny_delete</c> allows.
    /// </summary>
    internal async Task EraseSubjectAsync(string stream, string subject, CancellationToken cancellationToken)
    {
        if ((bool?)(await InfoAsync(stream, cancellationToken))?["config"]?["deny_delete"] == true)
        {
            await PurgeSubjectAsync(stream, subject, cancellationToken);
            return;
        }

        JsonObject last = new() { ["last_by_subj"] = subject };
        try
        {
            while (!subject.Split('.').Any(token => token is "*" or ">"))
            {
                JsonNode found = await RequestAsync(
                    $"{Api}STREAM.MSG.GET.{stream}", last, BrokerConnection.ApiTimeout, cancellationToken);
                JsonObject message = new() { ["seq"] = (ulong)found["message"]!["seq"]! };
                await RequestAsync(
                    $"{Api}STREAM.MSG.DELETE.{stream}", message, BrokerConnection.ApiTimeout, cancellationToken);
            }
        }
        catch (NatsJSApiException none) when (none.Error.ErrCode == BrokerErrors.MessageNotFound)
        {
            // None is left.
        }
    }

    /// <summary>Makes a stream elect another leader.</summary>
    internal Task StepDownAsync(string stream, CancellationToken cancellationToken) =>
        RequestAsync($"{Api}STREAM.LEADER.STEPDOWN.{stream}", null, s_queryTimeout, cancellationToken);

    /// <summary>Makes the cluster elect another leader. Needs the system account.</summary>
    internal Task StepDownClusterAsync(CancellationToken cancellationToken) =>
        RequestAsync($"{Api}META.LEADER.STEPDOWN", null, s_queryTimeout, cancellationToken);

    /// <summary>A server's own report on its streams and its cluster. Needs the system account.</summary>
    internal async Task<JsonNode> DescribeServerAsync(string server, CancellationToken cancellationToken)
    {
        JsonObject filter = new() { ["server_name"] = server, ["accounts"] = true, ["streams"] = true };

        // The filter matches substrings, so a server with a longer name can reply too.
        await using INatsSub<byte[]> replies = await ListenAsync(cancellationToken);
        await connection.Client.PublishAsync(
            "$SYS.REQ.SERVER.PING.JSZ", Encode(filter), replyTo: replies.Subject, cancellationToken: cancellationToken);
        while (true)
        {
            if ((await NextAsync(replies, s_queryTimeout, cancellationToken)).Data is { Length: > 0 } data
                && JsonNode.Parse(data) is { } reply && (string?)reply["server"]?["name"] == server)
            {
                return reply["data"] ?? throw new NatsException($"server {server} reports no JetStream");
            }
        }
    }

    /// <summary>
    /// Removes a server from the cluster, which moves its streams to another. Needs the system account.
    /// </summary>
    internal Task RemoveServerAsync(string peerId, CancellationToken cancellationToken) => RequestAsync(
        $"{Api}SERVER.REMOVE", new JsonObject { ["peer"] = "", ["peer_id"] = peerId }, s_queryTimeout,
        cancellationToken);

    /// <summary>Writes a snapshot of a stream, and returns the configuration and state that a restore needs.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="destination">A seekable stream, whose content is replaced.</param>
    /// <param name="cancellationToken">Ends the snapshot.</param>
    internal ValueTask<JsonNode> SnapshotAsync(
        string stream, Stream destination, CancellationToken cancellationToken) =>
        connection.RepeatIfLostAsync(token => ReceiveSnapshotAsync(stream, destination, token), cancellationToken);

    /// <summary>Creates a stream from a snapshot, with the same sequences and timestamps.</summary>
    /// <returns>The state of the new stream at its leader.</returns>
    internal async Task<JsonNode> RestoreAsync(
        JsonNode description, Stream snapshot, CancellationToken cancellationToken)
    {
        JsonNode accepted = await connection.RepeatIfLostAsync(
            token => ChangeAsync($"{Api}STREAM.RESTORE.{description["config"]!["name"]}", description, token),
            cancellationToken);
        string subject = (string)accepted["deliver_subject"]!;
        byte[] buffer = new byte[ChunkBytes];
        while (await snapshot.ReadAtLeastAsync(buffer, ChunkBytes, false, cancellationToken) is > 0 and int length)
        {
            await connection.SendAsync(
                token => ExchangeAsync(subject, buffer[..length], token), BrokerConnection.ApiTimeout,
                cancellationToken);
        }

        return (await RequestAsync(subject, null, s_restoreTimeout, cancellationToken))["state"]!;
    }

    private async ValueTask<JsonNode> ReceiveSnapshotAsync(
        string stream, Stream destination, CancellationToken cancellationToken)
    {
        destination.SetLength(0);
        await using INatsSub<byte[]> chunks = await ListenAsync(cancellationToken);
        JsonObject request = new()
        {
            ["deliver_subject"] = chunks.Subject,
            ["no_consumers"] = true,
            ["chunk_size"] = ChunkBytes,
        };
        JsonNode reply = await ChangeAsync($"{Api}STREAM.SNAPSHOT.{stream}", request, cancellationToken);
        while (true)
        {
            NatsMsg<byte[]> chunk = await NextAsync(chunks, BrokerConnection.ApiTimeout, cancellationToken);
            if (chunk.Data is not { Length: > 0 } data)
            {
                return chunk.Headers is { Code: >= 400 } failed
                    ? throw new NatsException($"the snapshot of {stream} failed: {failed.Code} {failed.MessageText}")
                    : new JsonObject
                    {
                        ["config"] = reply["config"]!.DeepClone(),
                        ["state"] = reply["state"]!.DeepClone()
                    };
            }

            await destination.WriteAsync(data, cancellationToken);
            if (chunk.ReplyTo is { } acknowledge)
            {
                await connection.Client.PublishAsync(acknowledge, cancellationToken: cancellationToken);
            }
        }
    }

    private Task<JsonNode> PurgeAsync(string stream, JsonObject request, CancellationToken cancellationToken) =>
        RequestAsync($"{Api}STREAM.PURGE.{stream}", request, BrokerConnection.ApiTimeout, cancellationToken);

    private static byte[] Encode(JsonNode? body) => body is null ? [] : Encoding.UTF8.GetBytes(body.ToJsonString());

    // Not below the client's wildcard inbox: a snapshot waits two seconds unless its subject has a literal
    // subscription.
    private async Task<INatsSub<byte[]>> ListenAsync(CancellationToken cancellationToken) => await connection.SendAsync(
        _ => connection.Client.SubscribeCoreAsync<byte[]>(
            $"{connection.Client.Opts.InboxPrefix}.admin.{Path.GetRandomFileName()}",
            cancellationToken: cancellationToken),
        s_queryTimeout,
        cancellationToken);

    private ValueTask<NatsMsg<byte[]>> NextAsync(
        INatsSub<byte[]> subscription, TimeSpan timeout, CancellationToken cancellationToken) =>
        connection.SendAsync(subscription.Msgs.ReadAsync, timeout, cancellationToken);

    private async Task<JsonNode> RequestAsync(
        string subject, JsonNode? body, TimeSpan timeout, CancellationToken cancellationToken) =>
        await connection.SendAsync(token => AskAsync(subject, body, token), timeout, cancellationToken);

    private ValueTask<JsonNode> ChangeAsync(string subject, JsonNode? body, CancellationToken cancellationToken) =>
        connection.ChangeAsync(token => AskAsync(subject, body, token), cancellationToken);

    private async ValueTask<JsonNode> AskAsync(string subject, JsonNode? body, CancellationToken cancellationToken) =>
        await ExchangeAsync(subject, Encode(body), cancellationToken)
        ?? throw new NatsException($"the reply to {subject} is empty");

    // It has no time limit of its own.
    private async ValueTask<JsonNode?> ExchangeAsync(string subject, byte[] body, CancellationToken cancellationToken)
    {
        NatsMsg<byte[]> reply =
            await connection.Client.RequestAsync<byte[], byte[]>(subject, body, cancellationToken: cancellationToken);
        if (reply.Data is not { Length: > 0 } data)
        {
            return null;
        }

        JsonNode parsed = data[0] == '{' ? JsonNode.Parse(data)!
            : throw new NatsException(Printable.Of(System.Text.Encoding.UTF8.GetString(data), 300));
        return parsed["error"] is not { } error ? parsed : throw new NatsJSApiException(new ApiError
        {
            Code = (int?)error["code"] ?? 0,
            ErrCode = (int?)error["err_code"] ?? 0,
            Description = (string?)error["description"],
        });
    }
}
