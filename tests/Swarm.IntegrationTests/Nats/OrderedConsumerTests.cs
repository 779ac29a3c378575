using System.Net.Sockets;
using Swarm.Nats;
using Swarm.Nats.JetStream;
using Xunit;

namespace Swarm.IntegrationTests.Nats;

public sealed class OrderedConsumerTests : NatsServerTest
{
    [RequiresTool("nats-server")]
    public async Task Every_message_arrives_once_in_order_with_its_sequence_time_and_subject()
    {
        (NatsJSContext js, _) = await StreamAsync("S", "s.>");
        await FillAsync(js, 5_000, 100);
        List<NatsJSMsg<string>> all = await TakeAsync(Reader(js).ConsumeAsync<string>(Ct), 5_000);

        Assert.Equal(Enumerable.Range(1, 5_000).Select(i => (ulong)i), all.Select(msg => msg.Metadata.Sequence.Stream));
        Assert.Equal(Enumerable.Range(0, 5_000).Select(i => $"s.{i}"), all.Select(msg => msg.Subject));
        Assert.Equal(all.Select(msg => msg.Metadata.Timestamp).Order(), all.Select(msg => msg.Metadata.Timestamp));
        await Assert.ThrowsAsync<NatsJSException>(async () => await all[0].AckAsync(Ct));
    }

    [RequiresTool("nats-server")]
    public async Task It_starts_at_the_given_sequence_and_applies_its_filter()
    {
        (NatsJSContext js, _) = await StreamAsync("S", "s.>");
        await FillAsync(js, 100, 10);
        var opts = new NatsJSOrderedConsumerOpts
        {
            DeliverPolicy = ConsumerConfigDeliverPolicy.ByStartSequence,
            OptStartSeq = 50,
            FilterSubject = "s.70",
            NamePrefix = "agent7",
        };
        NatsJSMsg<string> only = Assert.Single(
            await TakeAsync(js.CreateOrderedConsumer("S", opts).ConsumeAsync<string>(Ct), 1));
        Assert.Equal(71UL, only.Metadata.Sequence.Stream);
        Assert.StartsWith("agent7_", only.Metadata.Consumer, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task The_server_holds_what_a_slow_reader_has_not_asked_for()
    {
        (NatsJSContext js, NatsJSStream stream) = await StreamAsync("S", "s.>");
        await FillAsync(js, 3_000, 10);
        await using IAsyncEnumerator<NatsJSMsg<string>> slow =
            Reader(js).ConsumeAsync<string>(Ct).GetAsyncEnumerator(Ct);
        Assert.True(await slow.MoveNextAsync());
        await js.Connection.PingAsync(Ct);
        NatsJSConsumer consumer = await stream.GetConsumerAsync(slow.Current.Metadata.Consumer, Ct);

        Assert.InRange(consumer.Info.NumPending, 2_000UL, 2_999UL);
    }

    [RequiresTool("nats-server")]
    public async Task The_prefetch_is_also_bounded_in_bytes()
    {
        (NatsJSContext js, NatsJSStream stream) = await StreamAsync("S", "s.>");
        await FillAsync(js, 60, 500_000);
        await using IAsyncEnumerator<NatsJSMsg<byte[]>> slow =
            Reader(js).ConsumeAsync<byte[]>(Ct).GetAsyncEnumerator(Ct);
        Assert.True(await slow.MoveNextAsync());
        await js.Connection.PingAsync(Ct);
        NatsJSConsumer consumer = await stream.GetConsumerAsync(slow.Current.Metadata.Consumer, Ct);
        Assert.InRange(consumer.Info.NumPending, 60UL - 17, 59UL);
        for (var i = 2; i <= 60; i++)
        {
            Assert.True(await slow.MoveNextAsync());
            Assert.Equal((ulong)i, slow.Current.Metadata.Sequence.Stream);
        }
    }

    [RequiresTool("nats-server")]
    public async Task It_pulls_again_as_soon_as_a_pull_is_complete()
    {
        (NatsJSContext js, _) = await StreamAsync("S", "s.>");

        // It pulls half of its capacity, so here every message is the last of its pull.
        NatsJSOrderedConsumer small = js.CreateOrderedConsumer("S", new NatsJSOrderedConsumerOpts { MaxMsgs = 2 });
        await using IAsyncEnumerator<NatsJSMsg<string>> reader =
            small.ConsumeAsync<string>(Ct).GetAsyncEnumerator(Ct);
        HashSet<string> consumers = [];
        for (var i = 0; i < 20_000 && consumers.Count < 2; i++)
        {
            ValueTask<bool> next = reader.MoveNextAsync();
            await FillAsync(js, 1, 10);
            Assert.True(await next);
            consumers.Add(reader.Current.Metadata.Consumer);
            NoteProgress();
        }

        Assert.Single(consumers);
    }

    [RequiresTool("nats-server")]
    public async Task It_recreates_a_deleted_consumer()
    {
        (NatsJSContext js, NatsJSStream stream) = await StreamAsync("S", "s.>");
        await FillAsync(js, 10, 10);
        await using IAsyncEnumerator<NatsJSMsg<string>> reader =
            Reader(js).ConsumeAsync<string>(Ct).GetAsyncEnumerator(Ct);
        for (var i = 1; i <= 10; i++)
        {
            Assert.True(await reader.MoveNextAsync());
        }

        await stream.DeleteConsumerAsync(reader.Current.Metadata.Consumer, Ct);
        await FillAsync(js, 1, 10);
        Assert.True(await reader.MoveNextAsync());
        Assert.Equal(11UL, reader.Current.Metadata.Sequence.Stream);
    }

    // When a server dies, a stream has no leader for some seconds, and requests sent in that time get no reply.
    [RequiresTool("nats-server")]
    public async Task It_retries_soon_if_recreating_its_consumer_gets_no_reply()
    {
        (NatsJSContext js, NatsJSStream stream) = await StreamAsync("S", "s.>");
        await FillAsync(js, 1, 10);
        NatsConnection between = await ConnectAsync();
        NatsSub<byte[]> questions = await between.SubscribeCoreAsync<byte[]>("$JS.slow.API.>", null, Ct);
        await between.PingAsync(Ct);
        int states = 0;
        Task passing = PassOnAsync();
        NatsJSContext slow = new(
            js.Connection, new NatsJSOpts { Domain = "slow", RequestTimeout = TimeSpan.FromMinutes(10) });
        await using (IAsyncEnumerator<NatsJSMsg<string>> reader =
            Reader(slow).ConsumeAsync<string>(Ct).GetAsyncEnumerator(Ct))
        {
            Assert.True(await reader.MoveNextAsync());
            await stream.DeleteConsumerAsync(reader.Current.Metadata.Consumer, Ct);
            await FillAsync(js, 1, 10);
            Assert.True(await reader.MoveNextAsync());
            Assert.Equal(2UL, reader.Current.Metadata.Sequence.Stream);
        }

        await questions.DisposeAsync();
        await passing;
        Assert.True(states > 1, "the first question for the stream's state was to be lost");

        // Forwards everything except the first stream info request.
        async Task PassOnAsync()
        {
            await foreach (NatsMsg<byte[]> asked in questions.ReadAllAsync(Ct))
            {
                if (!asked.Subject.Contains("STREAM.INFO", StringComparison.Ordinal) || ++states > 1)
                {
                    string subject = asked.Subject.Replace(".slow.", ".", StringComparison.Ordinal);
                    await between.PublishAsync(subject, asked.Data, headers: null, asked.ReplyTo, Ct);
                }
            }
        }
    }

    // The server forwards headers unchanged. These look like its heartbeat and like the end of a pull.
    [RequiresTool("nats-server")]
    public async Task A_publisher_cannot_forge_a_server_status_message()
    {
        (NatsJSContext js, _) = await StreamAsync("S", "s.>");
        using TcpClient bob = new("127.0.0.1", Server.Port);
        using StreamReader answers = new(bob.GetStream());
        await bob.GetStream().WriteAsync(
            """
            CONNECT {"verbose":false,"headers":true}
            HPUB s.bob 16 16
            NATS/1.0 100


            HPUB s.bob 16 16
            NATS/1.0 409


            PING

            """u8.ToArray().SelectMany(b => b == '\n' ? "\r\n"u8.ToArray() : [b]).ToArray(),
            Ct);
        while (await answers.ReadLineAsync(Ct) != "PONG")
        {
        }

        await FillAsync(js, 1, 10);

        List<NatsJSMsg<string>> all = await TakeAsync(Reader(js).ConsumeAsync<string>(Ct), 3);

        Assert.Equal([1UL, 2UL, 3UL], all.Select(msg => msg.Metadata.Sequence.Stream));
    }

    [RequiresTool("nats-server")]
    public async Task It_stops_when_the_broker_has_lost_what_was_read()
    {
        (NatsJSContext js, _) = await StreamAsync("S", "s.>");
        await FillAsync(js, 10, 10);
        await using IAsyncEnumerator<NatsJSMsg<string>> reader =
            Reader(js).ConsumeAsync<string>(Ct).GetAsyncEnumerator(Ct);
        for (var i = 1; i <= 10; i++)
        {
            Assert.True(await reader.MoveNextAsync());
        }

        await js.DeleteStreamAsync("S", Ct);
        await js.CreateStreamAsync(new StreamConfig { Name = "S", Subjects = ["s.>"] }, Ct);
        await FillAsync(js, 3, 10);
        NatsJSException lost = await Assert.ThrowsAsync<NatsJSException>(async () => await reader.MoveNextAsync());
        Assert.Contains("lost", lost.Message, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_missing_stream_fails_at_once()
    {
        var js = new NatsJSContext(await ConnectAsync());
        await Assert.ThrowsAsync<NatsJSApiException>(() => TakeAsync(Reader(js).ConsumeAsync<string>(Ct), 1));
    }

    private static NatsJSOrderedConsumer Reader(NatsJSContext js) =>
        js.CreateOrderedConsumer("S", NatsJSOrderedConsumerOpts.Default);

    private async Task FillAsync(NatsJSContext js, int count, int sizeBytes)
    {
        byte[] data = new byte[sizeBytes];
        var acks = new List<Task<NatsResult<PubAck>>>();
        for (var i = 0; i < count; i++)
        {
            acks.Add(js.TryPublishAsync($"s.{i}", data, Ct).AsTask());
        }

        Assert.All(await Task.WhenAll(acks), ack => Assert.True(ack.Success));
    }
}
