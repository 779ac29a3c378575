using System.Buffers.Text;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Broker;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Security;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>The event log contract for JetStream, and the faults of an external broker process.</summary>
public sealed class JetStreamEventLogTests : EventLogContract
{
    private const string LogStream = "SWARM_LOG_s1";
    private const int BrokerSilent = 1109;
    private const int BrokerAnswers = 1110;
    private const int Stalled = 1111;

    private readonly List<JetStreamEventLog> _pools = [];
    private readonly RecordedLog _log = new();
    private StateFolder? _state;
    private BrokerProcess? _broker;

    public override async ValueTask InitializeAsync()
    {
        Skips.For(RequiresToolAttribute.GetSkipReason("nats-server"));
        _state = new StateFolder(owner: Alice.Text);
        _broker = await _state.BrokerAsync();
        await _broker.StartAsync(Ct);
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (JetStreamEventLog pool in _pools)
        {
            await pool.DisposeAsync();
        }

        if (_state is not null)
        {
            await _state.DisposeAsync();
        }

        await base.DisposeAsync();
    }

    // The last of many concurrent appends waits until all the others are on disk.
    internal override async Task<IEventLog> OpenLogAsync(AgentId agent) =>
        await OpenAsync(agent, new PoolOptions { AppendLimit = TimeSpan.FromSeconds(30) });

    [Fact]
    public async Task Killing_the_broker_under_load_loses_nothing_acknowledged_and_the_reader_sees_each_entry_once()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions { AppendLimit = TimeSpan.FromSeconds(2) });
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        Task<List<ulong>> writing = WriteAsync(pool, stop.Token);
        Task<List<AgentInput.LogEntryRead>> reading = ReadAllAsync(pool, stop.Token);

        for (int i = 1; i <= 3; i++)
        {
            ulong before = await LastAsync();
            await WaitForEntryAsync(pool, before + 200);
            int pid = _broker!.Pid!.Value;
            Assert.Equal(0, Libc.Kill(pid, Libc.SignalKill));
            int restarts = i;
            await Until.HoldsAsync(
                () => _broker.Restarts == restarts, TimeSpan.FromSeconds(15), "the broker is back");
        }

        await WaitForEntryAsync(pool, await LastAsync() + 100);
        await stop.CancelAsync();
        List<ulong> acknowledged = await writing;
        List<AgentInput.LogEntryRead> read = await reading;

        List<AgentInput> all = await TakeAsync(pool, 0, (int)await LastAsync());
        HashSet<ulong> kept = [.. all.OfType<AgentInput.LogEntryRead>().Select(TestEntries.NumberOf)];
        Assert.DoesNotContain(acknowledged, number => !kept.Contains(number));
        Assert.Equal(Enumerable.Range(1, read.Count).Select(i => (ulong)i), read.Select(entry => entry.Sequence));
        Assert.True(acknowledged.Count > 500, $"only {acknowledged.Count} were acknowledged");
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task During_a_broker_outage_appends_are_unknown_reads_wait_and_it_is_logged_once()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        await pool.AppendAsync(TestEntries.Numbered(1), Ct);
        await _broker!.StopAsync(evenIfUsed: true, Ct);

        Task<AppendOutcome> unanswered = pool.AppendAsync(TestEntries.Numbered(2), Ct).AsTask();
        await pool.AppendAsync(TestEntries.Numbered(2), Ct);
        AppendOutcome outcome = await unanswered;
        Task<List<AgentInput>> reading = TakeAsync(pool, 0, 2);
        BrokerProcess next = await _state!.BrokerAsync();
        await next.StartAsync(Ct);
        List<AgentInput> read = await reading;
        AppendOutcome again = await pool.AppendAsync(TestEntries.Numbered(3), Ct);

        Assert.IsType<AppendOutcome.Unknown>(outcome);
        Assert.IsType<AppendOutcome.Stored>(again);
        Assert.Single(_log.Of(BrokerSilent));
        Assert.Single(_log.Of(BrokerAnswers));
        Assert.Equal(1UL, TestEntries.NumberOf(read[0]));
    }

    [RequiresTool("nats-server", "iptables", "ss", AsRoot = true)]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_connection_with_packet_loss_is_replaced_and_reading_continues()
    {
        JetStreamEventLog pool = await OpenRemoteAsync(new PoolOptions());
        await pool.AppendAsync(TestEntries.Numbered(1), Ct);
        await using InboundPacketDrop lost =
            await InboundPacketDrop.DropAllAsync(Environment.ProcessId, new Uri(_broker!.Access!.Url).Port);

        List<AgentInput> read = await TakeAsync(pool, 0, 1);

        Assert.Equal(1UL, TestEntries.NumberOf(read[0]));
        Assert.NotEmpty(_log.Of(Stalled));
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_frozen_broker_keeps_its_connection()
    {
        JetStreamEventLog pool = await OpenRemoteAsync(new PoolOptions { AppendLimit = TimeSpan.FromSeconds(6) });
        int pid = _broker!.Pid!.Value;
        Signals.Stop(pid);
        try
        {
            // A signal takes a moment to arrive.
            await Until.HoldsAsync(
                async () => await pool.AppendAsync(TestEntries.Numbered(1), Ct) is AppendOutcome.Unknown,
                TimeSpan.FromSeconds(30),
                "an append is waited for in vain");
            Assert.True(pool.IsConnected);
            Assert.Empty(_log.Of(Stalled));
        }
        finally
        {
            Signals.Continue(pid);
        }
    }

    [Fact]
    public async Task A_full_log_refuses_and_says_so()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions { MaxBytes = 20_000 });
        AppendOutcome? refused = null;
        for (ulong i = 1; refused is null or AppendOutcome.Stored; i++)
        {
            refused = await pool.AppendAsync(TestEntries.Numbered(i), Ct);
        }

        AppendOutcome.Refused full = Assert.IsType<AppendOutcome.Refused>(refused);
        Assert.Equal(ErrorCode.PoolFull, full.Code);
        Assert.Contains("pool.maxBytes", full.Message, StringComparison.Ordinal);
        Assert.IsType<AppendOutcome.Refused>(await pool.SubmitAsync(TestEntries.Campaign("c", 3), Ct));
    }

    [Fact]
    public async Task An_oversize_entry_is_refused_and_the_log_stays_usable()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        LogEntry large = new LogEntry.CampaignCanceled(CampaignId.Parse("c"), new string('x', 9 << 20));

        AppendOutcome refused = await pool.AppendAsync(large, Ct);

        Assert.True(Assert.IsType<AppendOutcome.Refused>(refused).IsTooLarge);
        Assert.IsType<AppendOutcome.Stored>(await pool.AppendAsync(TestEntries.Numbered(1), Ct));
    }

    [Fact]
    public async Task Malformed_entries_are_skipped_and_counted()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        await using NatsConnection mallory = await ConnectAsync("mallory");
        NatsJSContext context = new(mallory);

        await StoreAsync(context, "_R_.swarm.s1.log.mallory.joining", new byte[] { 255, 255 });
        await StoreAsync(context, "_R_.swarm.s1.log.mallory.joining", Array.Empty<byte>());
        await StoreAsync(context, "_R_.swarm.s1.log.mallory.what", "?");
        await pool.AppendAsync(TestEntries.Numbered(4), Ct);
        List<AgentInput> read = await TakeAsync(pool, 0, 2);

        Assert.Equal(4UL, Assert.IsType<AgentInput.LogEntryRead>(read[0]).Sequence);
        Assert.IsType<AgentInput.CaughtUp>(read[1]);
        Assert.Equal(3, pool.Malformed);
    }

    [Fact]
    public async Task A_large_campaign_does_not_depend_on_the_blob_store()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        CampaignDocument campaign = TestEntries.Campaign("large", 4_000);
        await pool.SubmitAsync(campaign, Ct);
        await using NatsConnection bob = await ConnectAsync("bob");

        await OverwriteAsync(bob, campaign.Digest);
        List<AgentInput> read = await TakeAsync(pool, 0, 1);

        AgentInput.LogEntryRead entry = Assert.IsType<AgentInput.LogEntryRead>(read[0]);
        Assert.Equal(campaign.Digest, Assert.IsType<LogEntry.CampaignSubmitted>(entry.Event).Body);
    }

    [Fact]
    public async Task Content_that_another_agent_has_replaced_is_refused_and_can_be_put_again()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        byte[] content = "mine"u8.ToArray();
        Digest digest = Digest.Of(content);
        await pool.PutAsync(digest, new MemoryStream(content), Ct);
        await using NatsConnection bob = await ConnectAsync("bob");

        await OverwriteAsync(bob, digest);
        SwarmException refused =
            await Assert.ThrowsAsync<SwarmException>(async () => await pool.OpenAsync(digest, Ct));
        await pool.PutAsync(digest, new MemoryStream(content), Ct);
        await using Stream? again = await pool.OpenAsync(digest, Ct);

        Assert.Equal(ErrorCode.ChecksumMismatch, refused.Code);
        Assert.Contains(digest.Short, refused.Message, StringComparison.Ordinal);
        Assert.Equal(content.Length, again!.Length);
    }

    [Fact]
    public async Task A_blob_is_uploaded_although_forged_metadata_claims_that_it_exists()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        byte[] content = "mine"u8.ToArray();
        Digest digest = Digest.Of(content);
        await using NatsConnection bob = await ConnectAsync("bob");
        await OverwriteAsync(bob, digest, said: digest);

        await pool.PutAsync(digest, new MemoryStream(content), Ct);

        await using Stream? read = await pool.OpenAsync(digest, Ct);
        Assert.Equal(content.Length, read!.Length);
    }

    [Fact]
    public async Task A_campaign_entry_whose_parts_do_not_precede_it_is_ignored()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        CampaignDocument campaign = TestEntries.Campaign("late", 3);
        await using NatsConnection bob = await ConnectAsync("bob");
        NatsJSContext context = new(bob);

        await StoreAsync(context, "_R_.swarm.s1.log.bob.campaign", Submission(2));
        await StoreAsync(context, "_R_.swarm.s1.log.bob.part", LogEntryCodec.EncodePart(campaign.Bytes));
        await StoreAsync(context, "_R_.swarm.s1.log.bob.campaign", Submission(1));
        await StoreAsync(context, "_R_.swarm.s1.log.bob.campaign", Submission(2));
        List<AgentInput> read = await TakeAsync(pool, 0, 2);

        Assert.Equal(4UL, Assert.IsType<AgentInput.LogEntryRead>(read[0]).Sequence);
        Assert.IsType<AgentInput.CaughtUp>(read[1]);
        Assert.Equal(2, pool.Malformed);

        byte[] Submission(ulong part) => LogEntryCodec.EncodeInParts(
            new DecodedEntry.InParts(campaign.Digest, campaign.Bytes.Length, [part], campaign.Owner));
    }

    [Fact]
    public async Task A_log_shorter_than_what_was_read_is_refused()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        await pool.AppendAsync(TestEntries.Numbered(1), Ct);

        SwarmException lost = await Assert.ThrowsAsync<SwarmException>(() => TakeAsync(pool, 5, 1));

        Assert.Contains("lost entries", lost.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_swarms_with_different_names_share_a_broker_and_see_nothing_of_each_other()
    {
        await using NatsServer external = await NatsServer.StartAsync();
        JetStreamEventLog one = At(external, "s1", Alice, mark: "one");
        JetStreamEventLog two = At(external, "s2", Bob, mark: "two");
        await one.StartAsync(founding: true, Ct);
        await two.StartAsync(founding: true, Ct);
        CampaignDocument campaign = TestEntries.Campaign("same", 3);

        await one.AppendAsync(TestEntries.Numbered(1), Ct);
        AppendOutcome ofOne = await one.SubmitAsync(campaign, Ct);
        AppendOutcome ofTwo = await two.SubmitAsync(campaign, Ct);
        await one.PutAsync(Digest.Of("one"u8), new MemoryStream("one"u8.ToArray()), Ct);

        Assert.Equal(new AppendOutcome.Stored(2), ofOne);
        Assert.Equal(new AppendOutcome.Stored(1), ofTwo);
        AgentInput.LogEntryRead only = Assert.IsType<AgentInput.LogEntryRead>((await TakeAsync(two, 0, 2))[0]);
        Assert.Equal(Bob, only.Author);
        Assert.Null(await two.OpenAsync(Digest.Of("one"u8), Ct));
    }

    [Fact]
    public async Task An_external_broker_refuses_a_swarm_of_another_authority_with_the_same_name()
    {
        await using NatsServer external = await NatsServer.StartAsync();
        await At(external, "shared", Alice, "swarm of alice").StartAsync(founding: true, Ct);
        JetStreamEventLog other = At(external, "shared", Bob, "swarm of bob");

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => other.StartAsync(true, Ct));
        await At(external, "shared", Bob, "swarm of alice").StartAsync(founding: true, Ct);
        await At(external, "shared", Bob, mark: null).StartAsync(founding: false, Ct);

        Assert.Equal(ErrorCode.BrokerRefused, refused.Code);
        Assert.Contains("pool.name", refused.Message, StringComparison.Ordinal);
        Assert.Contains("--join", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("swarm of", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task At_its_own_broker_a_swarm_may_get_another_authority()
    {
        JetStreamEventLog first = await AtOwnAsync("one");
        await first.StartAsync(founding: true, Ct);
        await first.AppendAsync(TestEntries.Numbered(1), Ct);
        await first.DisposeAsync();

        JetStreamEventLog second = await AtOwnAsync("two");
        await second.StartAsync(founding: true, Ct);

        Assert.Equal(1UL, TestEntries.NumberOf((await TakeAsync(second, 0, 1))[0]));
        JetStreamEventLog other = await AtOwnAsync("one", isOwn: false);
        await Assert.ThrowsAsync<SwarmException>(() => other.StartAsync(true, Ct));
    }

    [Fact]
    public async Task A_restart_without_changes_does_not_update_the_streams()
    {
        await OpenAsync(Alice, new PoolOptions { MaxBytes = 10 << 20 });
        DateTime[] before = DefinitionTimes();

        await OpenAsync(Alice, new PoolOptions { MaxBytes = 1_000 });

        Assert.Equal(2, before.Length);
        Assert.Equal(before, DefinitionTimes());
    }

    [Fact]
    public async Task The_founder_disables_purging_on_an_external_brokers_streams_and_keeps_their_data()
    {
        JetStreamEventLog before = await OpenAsync(Alice, new PoolOptions());
        await using NatsConnection connection = await ConnectAsync("alice");
        NatsJSContext context = new(connection);
        string[] streams = [LogStream, "OBJ_SWARM_BLOBS_s1"];
        foreach (string name in streams)
        {
            StreamConfig closed = (await context.GetStreamAsync(name, cancellationToken: Ct)).Info.Config;
            await context.DeleteStreamAsync(name, Ct);
            bool isLog = name == LogStream;
            await context.CreateStreamAsync(
                closed with { DenyPurge = false, DenyDelete = isLog, AllowRollupHdrs = !isLog }, Ct);
        }

        byte[][] contents = ["old"u8.ToArray(), "new"u8.ToArray()];
        await before.AppendAsync(TestEntries.Numbered(1), Ct);
        await before.PutAsync(Digest.Of(contents[0]), new MemoryStream(contents[0]), Ct);

        JetStreamEventLog pool = await OpenRemoteAsync(new PoolOptions());
        await pool.PutAsync(Digest.Of(contents[1]), new MemoryStream(contents[1]), Ct);

        foreach (string name in streams)
        {
            INatsJSStream stream = await context.GetStreamAsync(name, cancellationToken: Ct);
            await Assert.ThrowsAsync<NatsJSApiException>(
                async () => await stream.PurgeAsync(new StreamPurgeRequest(), Ct));
        }

        Assert.Equal(1UL, TestEntries.NumberOf((await TakeAsync(pool, 0, 1))[0]));
        foreach (byte[] content in contents)
        {
            await using Stream? kept = await pool.OpenAsync(Digest.Of(content), Ct);
            Assert.Equal(content.Length, kept?.Length);
        }
    }

    [Fact]
    public async Task A_broker_killed_during_a_stream_update_restores_the_stream()
    {
        JetStreamEventLog pool = await AtOwnAsync(mark: null, isOwn: false);
        await pool.StartAsync(founding: true, Ct);
        await pool.AppendAsync(TestEntries.Numbered(1), Ct);
        StreamUndo undo = new(_broker!.Access!.StoreFolder!);
        undo.Save(LogStream);

        // The state that nats-server leaves if it dies after truncating the file that it is about to write.
        string definition = Definitions().Single(path => path.Contains($"/{LogStream}/", StringComparison.Ordinal));
        await File.WriteAllTextAsync(definition, "", Ct);
        Assert.Equal(0, Libc.Kill(_broker.Pid!.Value, Libc.SignalKill));
        await Until.HoldsAsync(() => _broker.Restarts == 1, TimeSpan.FromSeconds(15), "the broker is back");

        Assert.False(undo.HasSaved(LogStream));
        List<AgentInput> read = await TakeAsync(pool, 0, 1);
        Assert.Equal(1UL, TestEntries.NumberOf(read[0]));
    }

    [Fact]
    public async Task Restarting_the_founder_with_other_limits_loses_no_entry()
    {
        JetStreamEventLog first = await OpenAsync(Alice, new PoolOptions { MaxBytes = 10 << 20 });
        for (ulong i = 1; i <= 100; i++)
        {
            await first.AppendAsync(TestEntries.Numbered(i), Ct);
        }

        await first.DisposeAsync();
        JetStreamEventLog lower = await OpenAsync(Alice, new PoolOptions { MaxBytes = 1_000 });
        await lower.AppendAsync(TestEntries.Numbered(101), Ct);
        await lower.DisposeAsync();
        JetStreamEventLog higher = await OpenAsync(Alice, new PoolOptions { MaxBytes = 20 << 20 });
        await higher.AppendAsync(TestEntries.Numbered(102), Ct);
        await higher.DisposeAsync();
        JetStreamEventLog unlimited = await OpenAsync(Alice, new PoolOptions());
        List<AgentInput> read = await TakeAsync(unlimited, 0, 103);

        Assert.Equal(
            Enumerable.Range(1, 102).Select(i => (ulong)i),
            read.OfType<AgentInput.LogEntryRead>().Select(TestEntries.NumberOf));
    }

    [Fact]
    public async Task Joining_fails_if_the_log_was_never_created()
    {
        JetStreamEventLog pool = await NewAsync(Bob, "s1", new PoolOptions());

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => pool.StartAsync(false, Ct));

        // It is also missing during a restore, so the agent tries again.
        Assert.Equal(ErrorCode.BrokerUnavailable, refused.Code);
    }

    [Fact]
    public async Task Measuring_the_brokers_clock_skew_leaves_no_consumer()
    {
        JetStreamEventLog pool = await OpenAsync(Alice, new PoolOptions());
        await using BrokerConnection connection =
            await BrokerClients.OpenAsync(await _state!.AccessAsync(_broker!, "alice"), Alice);
        TimeSpan late = TimeSpan.FromHours(1);

        TimeSpan? same = await pool.ClockAheadAsync(Ct);
        TimeSpan behind = await BrokerClock.AheadAsync(connection, LogStream, new ShiftedTime(late), Ct);
        TimeSpan ahead = await BrokerClock.AheadAsync(connection, LogStream, new ShiftedTime(-late), Ct);
        INatsJSStream log = await connection.JetStream.GetStreamAsync(LogStream, cancellationToken: Ct);

        Assert.False(BrokerClock.IsSkewed(same!.Value));
        Assert.True(BrokerClock.IsSkewed(behind));
        Assert.InRange(behind + late, -TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5));
        Assert.InRange(ahead - late, -TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5));
        Assert.Equal(0, log.Info.State.ConsumerCount);
    }

    [Fact]
    public async Task An_external_brokers_clock_can_be_checked_before_the_agent_starts()
    {
        await using NatsServer server = await NatsServer.StartAsync("authorization { token: \"s3cret\" }");
        string tokenFile = Path.Combine(_state!.Path, "copied.token");
        await File.WriteAllTextAsync(tokenFile, "s3cret", Ct);
        File.SetUnixFileMode(tokenFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        AgentOptions external = new()
        {
            Name = "bob",
            State = Path.Combine(_state.Path, "bob"),
            Pool = new PoolOptions { Url = server.Url, TokenFile = tokenFile, Name = "s2" },
        };

        TimeSpan? before = await BrokerClock.AheadAsync(external, TimeProvider.System, Ct);
        await At(server, "s2", Bob, mark: null, token: "s3cret").StartAsync(founding: true, Ct);
        TimeSpan? after = await BrokerClock.AheadAsync(external, TimeProvider.System, Ct);
        await server.KillAsync();

        Assert.Null(before);
        Assert.False(BrokerClock.IsSkewed(after!.Value));
        SwarmException unreachable = await Assert.ThrowsAsync<SwarmException>(
            () => BrokerClock.AheadAsync(external, TimeProvider.System, Ct));
        Assert.Equal(ErrorCode.BrokerUnavailable, unreachable.Code);
    }

    [Fact]
    public async Task A_password_in_the_broker_url_is_never_logged()
    {
        await using NatsServer server =
            await NatsServer.StartAsync("authorization { user: ann, password: \"s3cret\" }");
        string url = server.Url.Replace("//", "//ann:s3cret@", StringComparison.Ordinal);
        RecordedLog said = new();
        JetStreamEventLog Pool(string name)
        {
            BrokerAccess access = new(url, Token: null, BrokerDurability.OfExternal(url, true, false));
            JetStreamEventLog pool = new(
                new PoolOptions(), new LogLocation(access, name, Bob) { SwarmMarker = name }, said,
                TimeProvider.System);
            _pools.Add(pool);
            return pool;
        }

        await Pool("s3").StartAsync(founding: true, Ct);
        SwarmException notDurable = Assert.Throws<SwarmException>(() => BrokerDurability.OfExternal(url, false, false));
        await server.KillAsync();
        SwarmException unreachable = await Assert.ThrowsAsync<SwarmException>(() => Pool("s4").StartAsync(true, Ct));

        string[] messages = [.. said.Lines.Select(line => line.Line), notDurable.Message, unreachable.Message];
        Assert.All(messages, line => Assert.DoesNotContain("s3cret", line, StringComparison.Ordinal));
        Assert.True(messages.Count(line => line.Contains(server.Url, StringComparison.Ordinal)) >= 3);
    }

    [Fact]
    public async Task An_orphaned_brokers_clock_can_be_checked()
    {
        AgentOptions here = new() { Name = "alice", State = _state!.Path, Pool = new PoolOptions { Name = "s1" } };
        AgentIdentity identity = await _state.Swarm.EnrolAsync("alice", _state.Path);
        await _broker!.AdmitAsync(identity.Verdict, Ct);
        await OpenAsync(Alice, new PoolOptions());

        TimeSpan? same = await BrokerClock.AheadAsync(here, TimeProvider.System, Ct);
        TimeSpan? ahead = await BrokerClock.AheadAsync(here, new ShiftedTime(TimeSpan.FromSeconds(-3)), Ct);
        await _broker.StopAsync(evenIfUsed: true, Ct);

        Assert.False(BrokerClock.IsSkewed(same!.Value));
        Assert.True(BrokerClock.IsSkewed(ahead!.Value));
        Assert.Null(await BrokerClock.AheadAsync(here, TimeProvider.System, Ct));
    }

    private async Task<JetStreamEventLog> NewAsync(AgentId agent, string swarm, PoolOptions options)
    {
        BrokerAccess access = await _state!.AdmitAsync(_broker!, agent.Text);
        JetStreamEventLog pool = new(
            options, new LogLocation(access, swarm, agent), _log, TimeProvider.System);
        _pools.Add(pool);
        return pool;
    }

    // Opens a log at an external broker without permissions.
    private JetStreamEventLog At(NatsServer server, string swarm, AgentId agent, string? mark, string? token = null)
    {
        BrokerDurability durability = BrokerDurability.OfExternal(server.Url, asserted: true, acceptDataLoss: false);
        return Keep(
            new LogLocation(new BrokerAccess(server.Url, token, durability), swarm, agent) { SwarmMarker = mark });
    }

    // Opens a log at alice's broker. Its disk is not monitored if it counts as external.
    private async Task<JetStreamEventLog> AtOwnAsync(string? mark, bool isOwn = true)
    {
        BrokerAccess access = await _state!.AccessAsync(_broker!, Alice.Text);
        return Keep(
            new LogLocation(isOwn ? access : access with { StoreFolder = null }, "s1", Alice) { SwarmMarker = mark });
    }

    private JetStreamEventLog Keep(LogLocation place)
    {
        JetStreamEventLog pool = new(new PoolOptions(), place, NullLoggerFactory.Instance, TimeProvider.System);
        _pools.Add(pool);
        return pool;
    }

    private IEnumerable<string> Definitions() =>
        Directory.EnumerateFiles(_broker!.Access!.StoreFolder!, "meta.inf", SearchOption.AllDirectories);

    private DateTime[] DefinitionTimes() =>
        [.. Definitions().Order(StringComparer.Ordinal).Select(File.GetLastWriteTimeUtc)];

    // The broker's owner founds the log; the others may not create it.
    private async Task<JetStreamEventLog> OpenAsync(AgentId agent, PoolOptions options)
    {
        if (agent != Alice && _pools.Count == 0)
        {
            await OpenAsync(Alice, options);
        }

        JetStreamEventLog pool = await NewAsync(agent, "s1", options);
        await pool.StartAsync(founding: agent == Alice, Ct);
        return pool;
    }

    // As an agent that does not run the broker.
    private async Task<JetStreamEventLog> OpenRemoteAsync(PoolOptions options)
    {
        BrokerAccess access = await _state!.AccessAsync(_broker!, Alice.Text) with { StoreFolder = null };
        JetStreamEventLog pool = new(options, new LogLocation(access, "s1", Alice), _log, TimeProvider.System);
        _pools.Add(pool);
        await pool.StartAsync(founding: true, Ct);
        return pool;
    }

    // Any agent can do this, because all may write to the object store.
    private async Task OverwriteAsync(NatsConnection connection, Digest name, Digest? said = null)
    {
        const string Store = "$O.SWARM_BLOBS_s1";
        byte[] other = "other"u8.ToArray();
        NatsJSContext context = new(connection);
        string hash = Base64Url.EncodeToString((said ?? Digest.Of(other)).ToArray()) + "=";
        string metadata =
            $$"""{"name":"{{name}}","nuid":"evil","size":{{other.Length}},"chunks":1,"digest":"SHA-256={{hash}}"}""";
        string meta = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(name.ToString()));
        await StoreAsync(context, $"{Store}.C.evil", other);
        await StoreAsync(
            context, $"{Store}.M.{meta.PadRight((meta.Length + 3) / 4 * 4, '=')}", Encoding.UTF8.GetBytes(metadata));
    }

    private async Task StoreAsync<T>(NatsJSContext context, string subject, T data) =>
        (await context.PublishAsync(subject, data, cancellationToken: Ct)).EnsureSuccess();

    private async Task<NatsConnection> ConnectAsync(string agent)
    {
        BrokerAccess access = await _state!.AdmitAsync(_broker!, agent);
        NatsConnection connection = BrokerClients.Create(access, agent);
        await connection.ConnectAsync();
        return connection;
    }

    private static async Task<List<ulong>> WriteAsync(JetStreamEventLog pool, CancellationToken stop)
    {
        List<ulong> acknowledged = [];
        ulong next = 0;
        while (!stop.IsCancellationRequested)
        {
            ulong first = next + 1;
            next += 32;
            Task<AppendOutcome>[] batch =
            [
                .. Enumerable.Range(0, 32).Select(i => TestEntries.Numbered(first + (ulong)i))
                    .Select(entry => pool.AppendAsync(entry, CancellationToken.None).AsTask()),
            ];
            AppendOutcome[] outcomes = await Task.WhenAll(batch);
            acknowledged.AddRange(
                outcomes.Select((outcome, i) => (outcome, number: first + (ulong)i))
                    .Where(each => each.outcome is AppendOutcome.Stored)
                    .Select(each => each.number));
        }

        return acknowledged;
    }

    private static async Task<List<AgentInput.LogEntryRead>> ReadAllAsync(
        JetStreamEventLog pool, CancellationToken stop)
    {
        List<AgentInput.LogEntryRead> read = [];
        try
        {
            await foreach (AgentInput input in pool.ReadAsync(0, stop))
            {
                if (input is AgentInput.LogEntryRead entry)
                {
                    read.Add(entry);
                }
            }
        }
        catch (OperationCanceledException)
        {
        }

        return read;
    }

    /// <summary>The system clock with an offset.</summary>
    private sealed class ShiftedTime(TimeSpan ahead) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + ahead;
    }

    private async Task<ulong> LastAsync()
    {
        await using NatsConnection connection = await ConnectAsync("alice");
        NatsJSContext context = new(connection);
        return (await context.GetStreamAsync(LogStream, cancellationToken: Ct)).Info.State.LastSeq;
    }

    private async Task WaitForEntryAsync(JetStreamEventLog pool, ulong last)
    {
        await foreach (AgentInput input in pool.ReadAsync(0, Ct))
        {
            if (input is AgentInput.LogEntryRead entry && entry.Sequence >= last)
            {
                return;
            }
        }
    }
}
