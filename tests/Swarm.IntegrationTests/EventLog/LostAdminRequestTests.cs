using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using NATS.Client.Core;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Replication;
using Swarm.IntegrationTests.Support;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>The requests of a backup and a restore, at a broker that loses the first as it does in a reload.</summary>
public sealed class LostAdminRequestTests : ExternalBrokerTestBase
{
    private const string NoJetStream = "jetstream: disabled";
    private const string Description = """{"config":{"name":"S"},"state":{"last_seq":7}}""";

    private readonly FakeTimeProvider _time = new();
    private int _requests;

    [RequiresTool("nats-server")]
    public async Task A_snapshot_is_repeated_and_keeps_nothing_of_the_lost_attempt()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        INatsConnection broker = JetStreamOf(server).Connection;
        await using INatsSub<string> requests =
            await broker.SubscribeCoreAsync<string>("$JS.API.STREAM.SNAPSHOT.S", cancellationToken: Ct);
        await broker.PingAsync(Ct);
        using MemoryStream saved = new();
        saved.Write("the start of an earlier attempt"u8);
        Task<JsonNode> taking = (await AdminAsync(server)).SnapshotAsync("S", saved, Ct).AsTask();

        string lost = SubjectOf(await requests.Msgs.ReadAsync(Ct));
        _time.Advance(BrokerConnection.ApiTimeout);
        NatsMsg<string> again = await requests.Msgs.ReadAsync(Ct);
        await again.ReplyAsync(Description, cancellationToken: Ct);
        await broker.PublishAsync(lost, "late", cancellationToken: Ct);
        await broker.PublishAsync(SubjectOf(again), "whole", cancellationToken: Ct);
        await broker.PublishAsync(SubjectOf(again), cancellationToken: Ct);

        Assert.Equal(7, (int)(await taking)["state"]!["last_seq"]!);
        Assert.Equal("whole"u8.ToArray(), saved.ToArray());
    }

    [RequiresTool("nats-server")]
    public async Task A_restore_is_repeated()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        _ = await RespondAsync(server, "$JS.API.STREAM.RESTORE.S", _ => LoseFirst("""{"deliver_subject":"in"}"""));
        _ = await RespondAsync(server, "in", _ => Description);

        JsonNode state = await (await AdminAsync(server)).RestoreAsync(JsonNode.Parse(Description)!, Stream.Null, Ct);

        Assert.Equal((7, 2), ((int)state["last_seq"]!, _requests));
    }

    [RequiresTool("nats-server")]
    public async Task A_deletion_is_repeated()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        _ = await RespondAsync(server, "$JS.API.STREAM.INFO.S", _ => Description);
        _ = await RespondAsync(server, "$JS.API.STREAM.DELETE.S", _ => LoseFirst("{}"));

        await (await AdminAsync(server)).DeleteAsync("S", Ct);

        Assert.Equal(2, _requests);
    }

    [RequiresTool("nats-server")]
    public async Task A_query_is_repeated()
    {
        NatsServer server = await ServerAsync(NoJetStream);
        _ = await RespondAsync(server, "$JS.API.STREAM.INFO.S", _ => LoseFirst(Description));

        JsonNode? info = await (await AdminAsync(server)).InfoAsync("S", Ct);

        Assert.Equal(7, (int)info!["state"]!["last_seq"]!);
    }

    private static string SubjectOf(NatsMsg<string> request) =>
        (string)JsonNode.Parse(request.Data!)!["deliver_subject"]!;

    private async Task<JetStreamAdmin> AdminAsync(NatsServer server) =>
        new(Keep(await BrokerClients.OpenAsync(BrokerClients.AccessTo(server.Url), Alice, _time)));

    private string? LoseFirst(string reply)
    {
        if (++_requests > 1)
        {
            return reply;
        }

        _time.Advance(BrokerConnection.ApiTimeout);
        return null;
    }
}
