using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>Creating and finding the streams and consumers at a broker that is reloading, or is too old.</summary>
public sealed class LogStreamsTests : ExternalBrokerTestBase
{
    private const string NoJetStream = "jetstream: disabled";

    /// <summary>A server that reloads its users briefly has no streams for any client.</summary>
    [RequiresTool("nats-server")]
    public async Task A_broker_that_briefly_reports_no_JetStream_is_asked_again()
    {
        NatsServer server = await ServerAsync("include accounts.conf", folder => WriteAccounts(folder, ""));
        BrokerAccess access = BrokerClients.AccessTo(server.Url.Replace("//", "//agent:p@", StringComparison.Ordinal));
        LogStreams streams = new(
            Keep(await BrokerClients.OpenAsync(access, Alice)),
            new PoolOptions(),
            new LogLocation(access, "s1", Alice),
            new LogSubjects("s1"),
            NullLogger.Instance);

        Task finding = streams.FindAsync(Ct);
        WriteAccounts(server.Folder, ", jetstream: enabled");
        Assert.Equal(0, Libc.Kill(server.ProcessId, Libc.SignalHangUp));

        SwarmException missing = await Assert.ThrowsAsync<SwarmException>(() => finding);
        Assert.Contains("stream not found", missing.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_leader_that_has_not_heard_from_a_majority_does_not_know_the_end_of_the_log()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        int[] silences = [];
        _ = await RespondAsync(server, "$JS.API.STREAM.INFO.*", _ => $$"""
            {"config":{"name":"log","num_replicas":{{silences.Length + 1}} },"state":{"last_seq":7},
             "cluster":{"leader":"a","replicas":[
               {{string.Join(',', silences.Select(s => $$"""{"name":"b","current":true,"active":{{s}}000000000}"""))}}
            ]} }
            """);
        BrokerAccess access = BrokerClients.AccessTo(server.Url);
        LogStreams streams = new(
            Keep(await BrokerClients.OpenAsync(access, Alice)),
            new PoolOptions(),
            new LogLocation(access, "s1", Alice),
            new LogSubjects("s1"),
            NullLogger.Instance);

        Assert.Equal(7UL, await EndAsync());
        Assert.Equal(7UL, await EndAsync(1, 6));
        Assert.Equal(0UL, await EndAsync(4, 4));
        Assert.Equal(7UL, await EndAsync(1, 1, 6, 6));
        Assert.Equal(0UL, await EndAsync(1, 6, 6, 6));

        Task<ulong> EndAsync(params int[] secondsSinceHeard)
        {
            silences = secondsSinceHeard;
            return streams.EndAsync(Ct);
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_broker_that_drops_a_stream_setting_is_refused()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        _ = await RespondAsync(server, "$JS.API.STREAM.INFO.*", _ => """{"error":{"code":404,"err_code":10059}}""");
        _ = await RespondAsync(server, "$JS.API.STREAM.CREATE.*", request =>
        {
            JsonObject config = JsonNode.Parse(request.Data!)!.AsObject();
            config.Remove("deny_purge");
            return $$"""{"config":{{config}},"state":{} }""";
        });

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => PoolAsync(server.Url));

        Assert.Equal(ErrorCode.BrokerRefused, refused.Code);
        Assert.Contains("deny_purge: asked 'True', got 'False'", refused.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_consumer_whose_filter_the_broker_dropped_is_not_read()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        _ = await RespondAsync(server, "$JS.API.CONSUMER.CREATE.>", request =>
        {
            JsonObject config = JsonNode.Parse(request.Data!)!["config"]!.AsObject();
            config.Remove("filter_subject");
            return $$"""{"stream_name":"S","name":"{{config["name"]}}","config":{{config}} }""";
        });
        BrokerConnection broker = Keep(await BrokerClients.OpenAsync(BrokerClients.AccessTo(server.Url), Alice));
        await using OrderedReader reader = new(broker, "S", "obj", after: 0, filter: "only.this");

        ConfigEchoException dropped =
            await Assert.ThrowsAsync<ConfigEchoException>(async () => await reader.OpenAsync(Ct));

        Assert.Contains("filter_subject: asked 'only.this', got ''", dropped.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_query_that_the_broker_drops_is_repeated_and_a_change_is_not()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        int queries = 0;
        int changes = 0;
        _ = await RespondAsync(
            server, "$JS.API.STREAM.INFO.S", _ => ++queries == 1 ? null : """{"config":{"name":"S"},"state":{}}""");
        _ = await RespondAsync(server, "$JS.API.STREAM.UPDATE.S", _ => ++changes == 1 ? null : "{}");
        BrokerConnection broker = Keep(await BrokerClients.OpenAsync(BrokerClients.AccessTo(server.Url), Alice));

        await Assert.ThrowsAsync<NATS.Client.Core.NatsNoReplyException>(async () => await broker.ChangeAsync(
            token => broker.JetStream.UpdateStreamAsync(new StreamConfig { Name = "S" }, token),
            Ct,
            TimeSpan.FromMilliseconds(500)));
        await broker.QueryAsync(
            token => broker.JetStream.GetStreamAsync("S", cancellationToken: token), Ct, TimeSpan.FromSeconds(8));

        Assert.Equal((2, 1), (queries, changes));
    }

    private static void WriteAccounts(string folder, string more) => File.WriteAllText(
        Path.Combine(folder, "accounts.conf"),
        $$"""accounts { SWARM { users: [ { user: agent, password: p } ]{{more}} } }""");
}
