using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Security.Identity;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>Appends whose outcome is unknown, and connecting and reconnecting.</summary>
public sealed class BrokerConnectionTests : ExternalBrokerTestBase
{
    private const int Connected = 3000;
    private const int Disconnected = 3001;
    private const int ReconnectFailed = 3002;

    private static readonly PoolOptions s_patient = new() { AppendLimit = TimeSpan.FromHours(1) };
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    [RequiresTool("nats-server")]
    public async Task An_append_in_flight_is_unknown_as_soon_as_the_connection_is_lost()
    {
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url, s_patient);
        server.Pause();
        Task<AppendOutcome> append = pool.AppendAsync(TestEntries.Numbered(1), Ct).AsTask();

        await server.KillAsync();

        Assert.Contains("lost", Assert.IsType<AppendOutcome.Unknown>(await append).Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task An_append_while_disconnected_is_unknown_after_its_limit_on_the_agents_clock()
    {
        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url, s_patient, time);
        await KillAsync(server);

        Task<AppendOutcome> append = pool.AppendAsync(TestEntries.Numbered(1), Ct).AsTask();
        Assert.False(append.IsCompleted);
        time.Advance(s_patient.AppendLimit);

        Assert.IsType<AppendOutcome.Unknown>(await append);
    }

    [RequiresTool("nats-server")]
    public async Task Appends_made_while_disconnected_are_stored_in_their_order()
    {
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url, s_patient);
        await KillAsync(server);
        ulong[] numbers = [.. Enumerable.Range(1, 200).Select(i => (ulong)i)];

        Task<AppendOutcome>[] appends =
            [.. numbers.Select(i => pool.AppendAsync(TestEntries.Numbered(i), Ct).AsTask())];
        await server.RestartAsync();

        Assert.Equal(numbers.Select(i => new AppendOutcome.Stored(i)), await Task.WhenAll(appends));
        Assert.Equal(2, Logged.Of(Connected).Count);
    }

    [RequiresTool("nats-server")]
    public async Task An_append_that_no_stream_acknowledges_is_unknown()
    {
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url, s_patient);
        await JetStreamOf(server).DeleteStreamAsync(LogStream, Ct);

        Assert.IsType<AppendOutcome.Unknown>(await pool.AppendAsync(TestEntries.Numbered(1), Ct));
        Queue<string> replies = new(["{}", "not JSON"]);
        _ = await RespondAsync(server, "_R_.swarm.main.log.alice.leaving", _ => replies.Dequeue());
        Assert.IsType<AppendOutcome.Unknown>(await pool.AppendAsync(TestEntries.Numbered(2), Ct));
        Assert.IsType<AppendOutcome.Unknown>(await pool.AppendAsync(TestEntries.Numbered(3), Ct));
        Assert.Empty(replies);
    }

    [RequiresTool("nats-server")]
    public async Task An_agent_that_is_refused_keeps_trying_and_says_why()
    {
        static void Allow(string folder, string token) =>
            File.WriteAllText(Path.Combine(folder, "auth.conf"), $$"""authorization { token: "{{token}}" }""");
        NatsServer server = await ServerAsync("include auth.conf", folder => Allow(folder, "mine"));
        JetStreamEventLog pool =
            await PoolAsync(server.Url.Replace("//", "//mine@", StringComparison.Ordinal), s_patient);

        Allow(server.Folder, "other");
        await server.KillAsync();
        await server.RestartAsync();
        await Until.HoldsAsync(
            () => Logged.Of(ReconnectFailed)
                .Count(line => line.Contains("Authorization", StringComparison.Ordinal)) >= 3,
            s_limit,
            "three attempts are refused");
        Allow(server.Folder, "mine");
        await server.KillAsync();
        await server.RestartAsync();

        await AppendAsync(pool, 1);
    }

    [RequiresTool("nats-server")]
    public async Task An_address_that_accepts_but_is_not_a_broker_is_skipped()
    {
        NatsServer server = await ServerAsync();
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();

        Task<JetStreamEventLog> opening = PoolAsync($"nats://{other.LocalEndpoint},{server.Url}");
        (await other.AcceptSocketAsync(Ct)).Dispose();

        await AppendAsync(await opening, 1);
    }

    [RequiresTool("nats-server")]
    public async Task A_failure_to_connect_names_its_cause()
    {
        NatsServer server = await ServerAsync("authorization { token: \"s3cret\" }");

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => PoolAsync(server.Url));
        SwarmException plain =
            await Assert.ThrowsAsync<SwarmException>(() => PoolAsync($"tls://127.0.0.1:{server.Port}"));
        await server.KillAsync();
        SwarmException unreachable = await Assert.ThrowsAsync<SwarmException>(() => PoolAsync(server.Url));

        Assert.Contains("Authorization Violation", refused.Message, StringComparison.Ordinal);
        Assert.Contains("does not support TLS", plain.Message, StringComparison.Ordinal);
        Assert.Contains("Connection refused", unreachable.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", "setsid")]
    public async Task Each_reconnection_presents_the_current_certificate()
    {
        StateFolder state = Keep(new StateFolder());
        BrokerProcess broker = await state.BrokerAsync();
        await broker.StartAsync(Ct);
        BrokerAccess access = await state.AdmitAsync(broker, "bob");
        AgentIdentity bob = await state.IdentityAsync("bob");
        List<string> presented = [];
        BrokerConnection connection = Keep(await BrokerClients.OpenAsync(
            access with
            {
                Secure = async options =>
                {
                    await access.Secure!(options);
                    presented.Add(options.ClientCertificateContext!.TargetCertificate.SerialNumber);
                },
            },
            bob.Agent));

        await state.Swarm.EnrolAsync("bob", Path.GetDirectoryName(bob.Folder.Folder));
        bob.Refresh();
        await broker.AdmitAsync(bob.Verdict, Ct);
        Socket first = connection.Socket!;
        first.Dispose();
        await Until.HoldsAsync(() => connection.Socket != first && connection.IsOpen, s_limit, "it has reconnected");

        Assert.NotEqual(presented[0], presented[^1]);
        Assert.Equal(bob.Context.TargetCertificate.SerialNumber, presented[^1]);
    }

    [RequiresTool("nats-server")]
    public async Task The_connection_closes_after_25_seconds_without_data()
    {
        FakeTimeProvider time = new(TimeProvider.System.GetUtcNow());
        NatsServer server = await ServerAsync();

        // No pings, as when the client's write buffer is full.
        BrokerConnection connection = Keep(new BrokerConnection(
            BrokerClients.AccessTo(server.Url), Alice, Logged, time,
            opts => opts with { PingInterval = TimeSpan.Zero }));
        await connection.ConnectAsync(Ct);
        using CancellationTokenSource stop = new();
        Task guarding = new StallGuard(connection, Logged, time).RunAsync(stop.Token);
        long began = time.GetTimestamp();

        // The guard takes one sample in each step, so the steps must not back off like polls.
        using CancellationTokenSource late = new(s_limit);
        using PeriodicTimer step = new(TimeSpan.FromMilliseconds(10));
        while (Logged.Of(Disconnected).Count == 0 && await step.WaitForNextTickAsync(late.Token))
        {
            time.Advance(TimeSpan.FromMilliseconds(500));
        }

        await stop.CancelAsync();
        await guarding.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.True(time.GetElapsedTime(began) >= TimeSpan.FromSeconds(25));
    }

    private async Task KillAsync(NatsServer server)
    {
        await server.KillAsync();
        await Until.HoldsAsync(() => Logged.Of(ReconnectFailed).Count > 0, s_limit, "the loss is noticed");
    }
}
