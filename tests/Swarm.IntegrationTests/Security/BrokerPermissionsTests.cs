using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.EventLog;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Security;

/// <summary>Broker permissions: no agent can publish under another's name, even through the server's replies.</summary>
public sealed class BrokerPermissionsTests : IAsyncLifetime
{
    private const string Log = "SWARM_LOG_s1";
    private const string Content = "OBJ_SWARM_BLOBS_s1";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(60));
    private readonly List<IAsyncDisposable> _opened = [];
    private readonly Channel<string> _errors = Channel.CreateBounded<string>(100);
    private readonly LogSubjects _subjects = new(StateFolder.Log);
    private StateFolder _state = null!;
    private BrokerProcess _broker = null!;
    private JetStreamEventLog _pool = null!;

    private CancellationToken Ct => _limit.Token;

    private static AgentId Alice => AgentId.Parse("alice");

    private static AgentId Bob => AgentId.Parse("bob");

    public async ValueTask InitializeAsync()
    {
        _state = new StateFolder(owner: "alice");
        if (RequiresToolAttribute.Find("nats-server") is null)
        {
            return;
        }

        _broker = await _state.BrokerAsync();
        await _broker.StartAsync(Ct);
        _pool = await PoolAsync(Alice, founding: true);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable one in Enumerable.Reverse(_opened))
        {
            await one.DisposeAsync();
        }

        await _state.DisposeAsync();
        _limit.Dispose();
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task An_agent_appends_under_its_own_name_and_reads_all_entries()
    {
        JetStreamEventLog bob = await PoolAsync(Bob, founding: false);

        Assert.IsType<AppendOutcome.Stored>(await bob.AppendAsync(TestEntries.Numbered(1), Ct));
        Assert.IsType<AppendOutcome.Stored>(await bob.SubmitAsync(TestEntries.Campaign("large", 4_000), Ct));
        Assert.IsType<AppendOutcome.Stored>(await _pool.AppendAsync(TestEntries.Numbered(3), Ct));

        Assert.Equal(["bob", "bob", "alice"], (await ReadAsync(bob, 3)).Select(entry => entry.Author.Text));
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task An_agent_cannot_impersonate_others_modify_the_log_or_subscribe_to_their_subjects()
    {
        await _pool.AppendAsync(TestEntries.Numbered(1), Ct);
        NatsConnection bob = await ConnectAsync("bob");
        (string Subject, string Words)[] forbidden =
        [
            (_subjects.Of(Alice, new LogEntry.Leaving(new(1))), "x"),
            ("_R_.swarm.other.log.bob.leaving", "x"),
            ("swarm.s1.log.bob.leaving", "x"),
            ("$JS.API.STREAM.CREATE.OTHER", """{"name":"OTHER","subjects":["other.>"]}"""),
            ($"$JS.API.STREAM.UPDATE.{Log}", $$"""{"name":"{{Log}}","subjects":["_R_.>"]}"""),
            ($"$JS.API.STREAM.PURGE.{Log}", ""),
            ($"$JS.API.STREAM.DELETE.{Log}", ""),
            ($"$JS.API.STREAM.MSG.DELETE.{Log}", """{"seq":1}"""),
            ($"$JS.API.STREAM.PURGE.{Content}", ""),
            ($"$JS.API.DIRECT.GET.{Content}", """{"last_by_subj":"$O.SWARM_BLOBS_s1.C.evil"}"""),
            ($"$JS.API.STREAM.RESTORE.{Log}", "{}"),
            ($"$JS.API.STREAM.SNAPSHOT.{Log}", "{}"),
            ($"$JS.API.CONSUMER.DURABLE.CREATE.{Log}.spy", "{}"),
            ($"$JS.API.CONSUMER.NAMES.{Log}", "{}"),
            ("$SYS.REQ.SERVER.PING", ""),
        ];

        foreach ((string subject, string payload) in forbidden)
        {
            await bob.PublishAsync(subject, payload, cancellationToken: Ct);
            Assert.Contains($"Publish to \"{subject}\"", await ErrorAsync(bob), StringComparison.Ordinal);
        }

        foreach (string subject in (string[])["_INBOX.alice.>", ">", "_R_.>", "$JS.>", "_INBOX.>"])
        {
            await using INatsSub<string> sub = await bob.SubscribeCoreAsync<string>(subject, cancellationToken: Ct);
            Assert.Contains("Permissions Violation for Subscription", await ErrorAsync(bob), StringComparison.Ordinal);
        }

        Assert.Equal(["alice"], (await ReadAsync(_pool, 1)).Select(entry => entry.Author.Text));
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task The_broker_owner_cannot_impersonate_others_either()
    {
        NatsConnection alice = await ConnectAsync("alice");
        string subject = _subjects.Of(Bob, new LogEntry.Leaving(new(1)));

        await alice.PublishAsync(subject, "x", cancellationToken: Ct);

        Assert.Contains($"Publish to \"{subject}\"", await ErrorAsync(alice), StringComparison.Ordinal);
    }

    // The server replies to any reply subject, without checking that the requester may publish there.
    [RequiresTool("nats-server", "setsid")]
    public async Task A_server_reply_cannot_be_redirected_into_the_log()
    {
        await _pool.AppendAsync(TestEntries.Numbered(1), Ct);
        NatsConnection bob = await ConnectAsync("bob");
        byte[] forged = LogEntryCodec.Encode(new LogEntry.Leaving(new(1)));
        string victim = _subjects.Of(Alice, new LogEntry.Leaving(new(1)));
        await RequestAsync(bob, "$O.SWARM_BLOBS_s1.C.evil", forged);
        await RequestAsync(bob, $"$JS.API.CONSUMER.CREATE.{Content}.c1", Consumer(Content, "c1", null));
        await RequestAsync(bob, $"$JS.API.CONSUMER.CREATE.{Log}.c2", Consumer(Log, "c2", null));
        (string Subject, byte[] Words, string Reply)[] tricks =
        [
            ($"$JS.API.STREAM.INFO.{Log}", [], victim),
            ($"$JS.API.STREAM.MSG.GET.{Log}", """{"seq":1}"""u8.ToArray(), victim),
            ($"$JS.API.CONSUMER.MSG.NEXT.{Content}.c1", """{"batch":1}"""u8.ToArray(), victim),
            ($"$JS.API.CONSUMER.MSG.NEXT.{Log}.c2", """{"batch":1}"""u8.ToArray(), victim),
            ($"$JS.API.CONSUMER.MSG.NEXT.{Log}.c2", """{"batch":1}"""u8.ToArray(), victim.Replace("alice", "bob")),
            (_subjects.AllOf(Bob).Replace("*", "leaving"), forged, victim),
        ];

        foreach ((string subject, byte[] payload, string reply) in tricks)
        {
            await bob.PublishAsync(subject, payload, replyTo: reply, cancellationToken: Ct);
            Assert.Contains($"Reply of \"{reply}\"", await ErrorAsync(bob), StringComparison.Ordinal);
        }

        // A consumer may be told to deliver into the log. It either refuses, or the messages keep their original
        // subject.
        await RequestAsync(bob, $"$JS.API.CONSUMER.CREATE.{Log}.c3", Consumer(Log, "c3", victim));
        await RequestAsync(bob, $"$JS.API.CONSUMER.CREATE.{Content}.c4", Consumer(Content, "c4", victim));
        await bob.PingAsync(Ct);
        await _pool.AppendAsync(TestEntries.Numbered(2), Ct);

        List<AgentInput.LogEntryRead> read = await ReadAsync(_pool, 2);
        Assert.Equal([1UL, 2UL], read.Select(TestEntries.NumberOf));
        Assert.All(read, entry => Assert.Equal(Alice, entry.Author));
    }

    // Replies carry the server's own permissions, so one directed at an API subject could act as a command.
    [RequiresTool("nats-server", "setsid")]
    public async Task No_acknowledgement_or_header_can_purge_or_change_the_log_or_the_blobs()
    {
        byte[] content = "mine"u8.ToArray();
        await _pool.PutAsync(Digest.Of(content), new MemoryStream(content), Ct);
        await _pool.AppendAsync(TestEntries.Numbered(1), Ct);
        NatsConnection bob = await ConnectAsync("bob");
        string own = _subjects.Of(Bob, new LogEntry.Leaving(new(1)));
        const string beside = "$O.SWARM_BLOBS_s1.C.x";
        await bob.PublishAsync(beside, "", new NatsHeaders { { "Nats-Rollup", "all" } }, cancellationToken: Ct);
        foreach (string stream in (string[])[Log, Content])
        {
            foreach (string order in (string[])["PURGE", "UPDATE", "DELETE"])
            {
                string reply = $"$JS.API.STREAM.{order}.{stream}";
                await bob.PublishAsync(own, "", replyTo: reply, cancellationToken: Ct);
                await bob.PublishAsync(beside, "", replyTo: reply, cancellationToken: Ct);
                await bob.PublishAsync($"$JS.API.STREAM.INFO.{stream}", "", replyTo: reply, cancellationToken: Ct);
                await bob.PublishAsync(
                    $"$JS.API.CONSUMER.CREATE.{stream}.{stream}",
                    Consumer(stream, stream, null),
                    replyTo: reply,
                    cancellationToken: Ct);
                await bob.PublishAsync(
                    $"$JS.API.DIRECT.GET.{Content}",
                    $$"""{"last_by_subj":"{{beside}}"}""",
                    replyTo: reply,
                    cancellationToken: Ct);
            }
        }

        // Each stream replies in order, so any triggered command has run once these are acknowledged.
        await RequestAsync(bob, beside, []);
        await _pool.AppendAsync(TestEntries.Numbered(2), Ct);

        Assert.Equal([1UL, 2UL], (await ReadAsync(_pool, 2)).Select(TestEntries.NumberOf));
        await using Stream? kept = await _pool.OpenAsync(Digest.Of(content), Ct);
        Assert.Equal(content.Length, kept?.Length);
    }

    // The end of a pull is also an empty reply, and every agent must be allowed to pull.
    [RequiresTool("nats-server", "setsid")]
    public async Task The_end_of_a_pull_cannot_delete_the_log_or_the_blobs()
    {
        NatsConnection bob = await ConnectAsync("bob");
        foreach (string stream in (string[])[Log, Content])
        {
            string pull = $"$JS.API.CONSUMER.MSG.NEXT.{stream}.c";
            byte[] payload = """{"batch":1,"no_wait":true}"""u8.ToArray();
            await RequestAsync(bob, $"$JS.API.CONSUMER.CREATE.{stream}.c", Consumer(stream, "c", null));
            await bob.PublishAsync(pull, payload, replyTo: $"$JS.API.STREAM.DELETE.{stream}", cancellationToken: Ct);
            await RequestAsync(bob, pull, payload);
            await RequestAsync(bob, $"$JS.API.STREAM.INFO.{stream}", []);
        }

        byte[] content = "mine"u8.ToArray();
        Assert.IsType<AppendOutcome.Stored>(await _pool.AppendAsync(TestEntries.Numbered(1), Ct));
        await _pool.PutAsync(Digest.Of(content), new MemoryStream(content), Ct);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task Unauthorized_clients_are_refused_and_an_admission_keeps_existing_connections()
    {
        NatsConnection bob = await ConnectAsync("bob");
        ulong client = bob.ServerInfo!.ClientId;
        BrokerAccess carol = await _state.AccessAsync(_broker, "carol");
        using TestAuthority foreign = new();
        AgentIdentity stranger = await foreign.EnrolAsync("bob");

        await Assert.ThrowsAnyAsync<NatsException>(() => OpenAsync(carol, "carol"));
        await Assert.ThrowsAnyAsync<NatsException>(() => OpenAsync(
            carol with { Secure = options => PresentAsync(options, stranger.Context) }, "bob"));
        await Assert.ThrowsAnyAsync<NatsException>(() => OpenAsync(
            carol with { Secure = options => PresentAsync(options, null) }, "bob"));

        await _state.AdmitAsync(_broker, "carol");
        await OpenAsync(carol, "carol");
        await bob.PingAsync(Ct);
        Assert.Equal(client, bob.ServerInfo.ClientId);
        Assert.False(_errors.Reader.TryRead(out string? error), error);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task A_client_refuses_a_broker_with_another_agents_certificate()
    {
        BrokerAccess access = await _state.AdmitAsync(_broker, "bob");
        AgentIdentity bob = await _state.IdentityAsync("bob");
        BrokerAccess wrong = access with { Secure = BrokerTls.Secure(bob, AgentId.Parse("carol")) };

        await Assert.ThrowsAnyAsync<NatsException>(() => OpenAsync(wrong, "bob"));
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task A_revoked_agent_is_disconnected_and_cannot_reconnect()
    {
        NatsConnection bob = await ConnectAsync("bob");
        AgentIdentity alice = await _state.IdentityAsync("alice");
        _state.Swarm.Revoke("bob");
        Assert.True(alice.Trust.TryAdopt(_state.Swarm.Authority.TrustText));

        await Until.HoldsAsync(
            () => bob.ConnectionState != NatsConnectionState.Open, s_timeout, "the broker lets bob go");

        // The disconnect happens during the configuration reload, and an append may be lost until that finishes.
        await Until.HoldsAsync(() => _broker.IsConfigCurrent, s_timeout, "the broker has reloaded");

        await Assert.ThrowsAnyAsync<NatsException>(
            async () => await OpenAsync(await _state.AccessAsync(_broker, "bob"), "bob"));
        Assert.IsType<AppendOutcome.Stored>(await _pool.AppendAsync(TestEntries.Numbered(1), Ct));
    }

    // As on a full disk, the configuration that removes bob and adds carol cannot be written at first.
    [RequiresTool("nats-server", "setsid")]
    public async Task A_failed_configuration_update_is_retried()
    {
        NatsConnection bob = await ConnectAsync("bob");
        AgentIdentity alice = await _state.IdentityAsync("alice");
        AgentIdentity carol = await _state.IdentityAsync("carol");
        string draft = Path.Combine(_state.Path, "broker", "nats.conf.draft");
        Directory.CreateDirectory(draft);

        await Assert.ThrowsAsync<SwarmException>(() => _broker.AdmitAsync(carol.Verdict, Ct));
        _state.Swarm.Revoke("bob");
        Assert.True(alice.Trust.TryAdopt(_state.Swarm.Authority.TrustText));
        await Until.HoldsAsync(() => !_broker.IsConfigCurrent, s_timeout, "the broker is out of date");
        Directory.Delete(draft);

        await Until.HoldsAsync(
            () => bob.ConnectionState != NatsConnectionState.Open, s_timeout, "the broker lets bob go");
        await _broker.AdmitAsync(carol.Verdict, Ct);
        await OpenAsync(await _state.AccessAsync(_broker, "carol"), "carol");
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task Admissions_survive_a_restart_of_the_broker_and_its_agent()
    {
        BrokerAccess access = await _state.AdmitAsync(_broker, "bob");
        await _pool.DisposeAsync();
        await _broker.StopAsync(evenIfUsed: true, Ct);
        BrokerProcess next = await _state.BrokerAsync();
        await next.StartAsync(Ct);

        await OpenAsync(access, "bob");
    }

    private static ValueTask PresentAsync(
        System.Net.Security.SslClientAuthenticationOptions options,
        System.Net.Security.SslStreamCertificateContext? context)
    {
        options.ClientCertificateContext = context;
        options.RemoteCertificateValidationCallback = ServerCertificateValidator.PinFirst().Accepts;
        return ValueTask.CompletedTask;
    }

    private static byte[] Consumer(string stream, string name, string? deliverTo) =>
        JsonSerializer.SerializeToUtf8Bytes(new
        {
            stream_name = stream,
            config = new
            {
                name,
                deliver_policy = "all",
                ack_policy = "none",
                mem_storage = true,
                deliver_subject = deliverTo,
            },
        });

    private async Task<JetStreamEventLog> PoolAsync(AgentId agent, bool founding)
    {
        BrokerAccess access = await _state.AdmitAsync(_broker, agent.Text);
        JetStreamEventLog pool = new(
            new PoolOptions(),
            new LogLocation(access, StateFolder.Log, agent),
            NullLoggerFactory.Instance,
            TimeProvider.System);
        _opened.Add(pool);
        await pool.StartAsync(founding, Ct);
        return pool;
    }

    // Server errors on this connection go to the test's error channel.
    private async Task<NatsConnection> ConnectAsync(string agent)
    {
        NatsConnection connection = await OpenAsync(await _state.AdmitAsync(_broker, agent), agent);
        connection.ServerError += (_, error) =>
        {
            _errors.Writer.TryWrite(error.Error);
            return ValueTask.CompletedTask;
        };
        return connection;
    }

    private async Task<NatsConnection> OpenAsync(BrokerAccess access, string agent)
    {
        NatsConnection connection = BrokerClients.Create(access, agent);
        _opened.Add(connection);
        await connection.ConnectAsync();
        return connection;
    }

    private async Task RequestAsync(NatsConnection connection, string subject, byte[] payload)
    {
        NatsMsg<string> answer = await connection.RequestAsync<byte[], string>(subject, payload, cancellationToken: Ct);
        Assert.True(answer.Data is not null || answer.Headers is not null);
    }

    private async Task<string> ErrorAsync(NatsConnection connection)
    {
        await connection.PingAsync(Ct);
        return await _errors.Reader.ReadAsync(Ct);
    }

    private async Task<List<AgentInput.LogEntryRead>> ReadAsync(JetStreamEventLog pool, int count)
    {
        List<AgentInput.LogEntryRead> read = [];
        await foreach (AgentInput input in pool.ReadAsync(0, Ct))
        {
            if (input is AgentInput.LogEntryRead entry)
            {
                read.Add(entry);
            }

            if (read.Count == count && input is AgentInput.CaughtUp or AgentInput.LogEntryRead && read.Count >= count)
            {
                break;
            }
        }

        return read;
    }
}
