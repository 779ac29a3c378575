using System.Net.Sockets;
using System.Text;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.Configuration;
using Swarm.Agent.EventLog;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>The reader delivers every entry exactly as stored, or stops.</summary>
public sealed class LogReaderTests : ExternalBrokerTestBase
{
    private const int GapAccepted = 1112;
    private const string Subject = "_R_.swarm.main.log.alice.leaving";

    [RequiresTool("nats-server")]
    public async Task A_gap_stops_the_reader_before_the_entry_after_it_and_names_the_remedy()
    {
        (NatsServer server, JetStreamEventLog pool, Func<ulong, Task> lose) = await LossyLogAsync();
        await AppendAsync(pool, 1, 2, 3, 4, 5, 6);
        await lose(2);
        await lose(3);
        await lose(5);

        await using IAsyncEnumerator<AgentInput> read = pool.ReadAsync(0, Ct).GetAsyncEnumerator(Ct);
        Assert.True(await read.MoveNextAsync());
        SwarmException first = await Assert.ThrowsAsync<SwarmException>(async () => await read.MoveNextAsync());
        JetStreamEventLog some = await PoolAsync(server.Url, new PoolOptions { AcceptGapsUpTo = 3 }, founding: false);
        SwarmException second = await Assert.ThrowsAsync<SwarmException>(() => ReadAllAsync(some));
        JetStreamEventLog all = await PoolAsync(server.Url, new PoolOptions { AcceptGapsUpTo = 5 }, founding: false);

        Assert.Equal(ErrorCode.BrokerRefused, first.Code);
        Assert.Contains("entries 2 to 3 are missing", first.Message, StringComparison.Ordinal);
        Assert.Contains("pool.acceptGapsUpTo=3", first.Message, StringComparison.Ordinal);
        Assert.Contains("entry 5 is missing", second.Message, StringComparison.Ordinal);
        Assert.Equal([1UL, 4UL, 6UL], (await ReadAllAsync(all)).Select(entry => entry.Sequence));
        Assert.NotEmpty(Logged.Of(GapAccepted));
    }

    [RequiresTool("nats-server")]
    public async Task A_log_without_its_first_entries_is_refused()
    {
        (_, JetStreamEventLog pool, Func<ulong, Task> lose) = await LossyLogAsync();
        await AppendAsync(pool, 1, 2);
        await lose(1);

        SwarmException gap = await Assert.ThrowsAsync<SwarmException>(() => ReadAllAsync(pool));

        Assert.Contains("entry 1 is missing", gap.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_swarm_founded_in_a_stream_that_was_emptied_before_opens()
    {
        (_, JetStreamEventLog pool, Func<ulong, Task> lose) = await LossyLogAsync();
        await AppendAsync(pool, 1);
        await lose(1);
        await using IAsyncEnumerator<AgentInput> founder = pool.ReadAsync(0, Ct).GetAsyncEnumerator(Ct);
        Assert.True(await founder.MoveNextAsync());
        Assert.IsType<AgentInput.CaughtUp>(founder.Current);

        Capabilities offer = new([], [], [], Resources.OneCore, 1000);
        await pool.AppendAsync(
            new LogEntry.Founded(Digest.Of([1]), SwarmRules.Default, TestEntries.Key, "a:1", offer), Ct);
        await AppendAsync(pool, 3);

        Assert.True(await founder.MoveNextAsync());
        Assert.Equal(2UL, Assert.IsType<AgentInput.LogEntryRead>(founder.Current).Sequence);
        Assert.Equal([2UL, 3UL], (await ReadAllAsync(pool)).Select(entry => entry.Sequence));
    }

    [RequiresTool("nats-server")]
    public async Task Refused_and_duplicate_appends_and_the_parts_of_a_campaign_leave_no_gap()
    {
        JetStreamEventLog pool = await PoolAsync((await ServerAsync()).Url, new PoolOptions { MaxBytes = 1_200_000 });
        LogEntry tooMuch = new LogEntry.CampaignCanceled(CampaignId.Parse("c"), new string('x', 900_000));

        await AppendAsync(pool, 1);
        AppendOutcome stored = await pool.SubmitAsync(TestEntries.Campaign("large", 4_000), Ct);
        Assert.Equal(stored, await pool.SubmitAsync(TestEntries.Campaign("large", 4_000), Ct));
        Assert.IsType<AppendOutcome.Refused>(await pool.AppendAsync(tooMuch, Ct));
        await AppendAsync(pool, 2);

        ulong campaign = Assert.IsType<AppendOutcome.Stored>(stored).Sequence;
        Assert.True(campaign > 2);
        Assert.Equal([1UL, campaign, campaign + 1], (await ReadAllAsync(pool)).Select(entry => entry.Sequence));
        Assert.Empty(Logged.Of(GapAccepted));
    }

    [RequiresTool("nats-server")]
    public async Task A_log_that_comes_back_shorter_stops_a_running_reader()
    {
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url);
        await AppendAsync(pool, 1, 2);
        await using IAsyncEnumerator<AgentInput> read = pool.ReadAsync(0, Ct).GetAsyncEnumerator(Ct);
        while (await read.MoveNextAsync() && read.Current is not AgentInput.CaughtUp)
        {
        }

        await server.KillAsync();
        Directory.Delete(server.StoreFolder, recursive: true);
        await server.RestartAsync();
        await AppendAsync(await PoolAsync(server.Url), 7);

        SwarmException lost = await Assert.ThrowsAsync<SwarmException>(async () => await read.MoveNextAsync());
        Assert.Contains("ends at sequence 1, but 2 was read", lost.Message, StringComparison.Ordinal);
    }

    // The replicated state compares these times, so every build must read the same microsecond.
    [RequiresTool("nats-server")]
    public async Task An_entry_carries_the_brokers_time_to_the_microsecond()
    {
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url);
        await AppendAsync(pool, 1, 2, 3);
        INatsJSStream stream = await JetStreamOf(server).GetStreamAsync(LogStream, cancellationToken: Ct);

        List<AgentInput.LogEntryRead> read = await ReadAllAsync(pool);

        Assert.Equal(3, read.Count);
        foreach (AgentInput.LogEntryRead entry in read)
        {
            DateTimeOffset stored = (await stream.GetAsync(new() { Seq = entry.Sequence }, Ct)).Message.Time;
            Assert.Equal((stored - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond, entry.BrokerMicros);
        }
    }

    [RequiresTool("nats-server")]
    public async Task An_entry_is_read_whatever_its_headers_say()
    {
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url);
        string[] headers = ["NATS/1.0 409 Consumer Deleted\r\n\r\n", "NATS/1.0\r\nno colon\r\n\r\n"];
        using TcpClient raw = new();
        await raw.ConnectAsync("127.0.0.1", server.Port, Ct);
        await raw.GetStream().WriteAsync("CONNECT {\"headers\":true}\r\n"u8.ToArray(), Ct);
        foreach (string header in headers)
        {
            byte[] entry = LogEntryCodec.Encode(TestEntries.Numbered(7));
            byte[] start =
                Encoding.ASCII.GetBytes($"HPUB {Subject} {header.Length} {header.Length + entry.Length}\r\n{header}");
            await raw.GetStream().WriteAsync((byte[])[.. start, .. entry, .. "\r\n"u8], Ct);
        }

        List<AgentInput.LogEntryRead> read =
            await pool.ReadAsync(0, Ct).OfType<AgentInput.LogEntryRead>().Take(2).ToListAsync(Ct);

        Assert.Equal([7UL, 7UL], read.Select(TestEntries.NumberOf));
    }

    [RequiresTool("nats-server")]
    public async Task A_reader_that_pauses_is_sent_a_bounded_number_of_messages_and_misses_none()
    {
        await PauseAndReadOnAsync(
            count: 3 * PullSubscription.MaxMessages, sizeBytes: 8, most: PullSubscription.MaxMessages + 1);
    }

    [RequiresTool("nats-server")]
    public async Task A_reader_that_pauses_is_sent_a_bounded_number_of_bytes_and_misses_none()
    {
        await PauseAndReadOnAsync(count: 30, sizeBytes: 1_000_000, most: 9);
    }

    [RequiresTool("nats-server")]
    public async Task A_consumer_that_is_deleted_under_the_reader_is_replaced()
    {
        NatsServer server = await ServerAsync();
        JetStreamEventLog pool = await PoolAsync(server.Url);
        NatsJSContext admin = JetStreamOf(server);
        await AppendAsync(pool, 1);
        await using IAsyncEnumerator<AgentInput.LogEntryRead> read =
            pool.ReadAsync(0, Ct).OfType<AgentInput.LogEntryRead>().GetAsyncEnumerator(Ct);
        Assert.True(await read.MoveNextAsync());

        await admin.DeleteConsumerAsync(
            LogStream, await admin.ListConsumerNamesAsync(LogStream, Ct).SingleAsync(Ct), Ct);
        await AppendAsync(pool, 2);

        Assert.True(await read.MoveNextAsync());
        Assert.Equal(2UL, read.Current.Sequence);
    }

    private async Task PauseAndReadOnAsync(int count, int sizeBytes, int most)
    {
        NatsServer server = await ServerAsync();
        NatsJSContext admin = JetStreamOf(server);
        await admin.CreateStreamAsync(new StreamConfig("S", ["s"]) { Storage = StreamConfigStorage.Memory }, Ct);
        BrokerConnection broker = Keep(await BrokerClients.OpenAsync(BrokerClients.AccessTo(server.Url), Alice));
        byte[] payload = new byte[sizeBytes];
        await Task.WhenAll(Enumerable.Range(0, count)
            .Select(_ => broker.PublishAsync("s", payload, id: null, BrokerConnection.ApiTimeout, Ct).AsTask()));
        await using OrderedReader reader = new(broker, "S", "test", after: 0);
        await reader.OpenAsync(Ct);

        List<ulong> read = [(await reader.NextAsync(Ct)).Sequence];
        ConsumerInfo? paused = null;
        await Until.HoldsAsync(
            async () => (paused = (await admin.ListConsumersAsync("S", Ct).SingleAsync(Ct)).Info).NumWaiting == 0,
            TimeSpan.FromSeconds(30),
            "every pull is served");
        while (read.Count < count)
        {
            read.Add((await reader.NextAsync(Ct)).Sequence);
        }

        Assert.InRange(paused!.Delivered.StreamSeq, 1UL, (ulong)most);
        Assert.Equal(Enumerable.Range(1, count).Select(i => (ulong)i), read);
        Assert.Equal(paused.Name, await admin.ListConsumerNamesAsync("S", Ct).SingleAsync(Ct));
    }

    // A log whose stream allows deletion, which stands in for a damaged store.
    private async Task<(NatsServer Server, JetStreamEventLog Pool, Func<ulong, Task> Lose)> LossyLogAsync()
    {
        NatsServer server = await ServerAsync();
        NatsJSContext admin = JetStreamOf(server);
        await admin.CreateStreamAsync(
            new StreamConfig(LogStream, ["_R_.swarm.main.log.>"]) { Discard = StreamConfigDiscard.New }, Ct);
        await admin.CreateStreamAsync(new StreamConfig(BlobStream, ["$O.SWARM_BLOBS_main.>"]), Ct);
        return (
            server,
            await PoolAsync(server.Url, founding: false),
            async sequence => await admin.DeleteMessageAsync(LogStream, new() { Seq = sequence }, Ct));
    }
}
