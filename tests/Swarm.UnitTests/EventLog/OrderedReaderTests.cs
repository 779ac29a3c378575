using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Swarm.Agent.EventLog.Connection;
using Xunit;

namespace Swarm.UnitTests.EventLog;

/// <summary>How the reader interprets stream state and delivery metadata.</summary>
public sealed class OrderedReaderTests
{
    [Theory]
    [InlineData(false, null, true)]
    [InlineData(true, "n1", true)]
    [InlineData(true, null, false)]
    public void A_short_stream_counts_as_data_loss_only_if_it_has_a_leader(
        bool isClustered, string? leader, bool isFinal)
    {
        StreamInfo info = new()
        {
            Config = new StreamConfig("S", ["s"]),
            State = new StreamState { LastSeq = 75 },
            Cluster = isClustered ? new ClusterInfo { Leader = leader } : null,
        };
        OrderedReader.RequireUpTo(info, 75);

        NatsException error = Assert.ThrowsAny<NatsException>(() => OrderedReader.RequireUpTo(info, 98));
        Assert.Equal(isFinal, error is NatsJSException);
        Assert.Equal(!isFinal, BrokerErrors.IsOutage(error));
    }

    [Theory]
    [InlineData("$JS.ACK.S.c.1.42.7.1700000000123456789.5")]
    [InlineData("$JS.ACK.domain.account.S.c.1.42.7.1700000000123456789.5")]
    [InlineData("$JS.ACK._.account.S.c.1.42.7.1700000000123456789.5.more.tokens")]
    public void A_reply_subject_gives_the_sequences_and_the_time_in_microseconds(string reply) =>
        Assert.Equal(new Delivery(42, 7, 1_700_000_000_123_456, 5), Delivery.Parse(reply));

    [Theory]
    [InlineData(null)]
    [InlineData("_INBOX.a.b.c.1.42.7.17.5")]
    [InlineData("$JS.ACK.S.c.1.42.7.17")]
    [InlineData("$JS.ACK.S.c.1.x.7.17.5")]
    public void Other_subjects_do_not_parse_as_deliveries(string? reply) => Assert.Null(Delivery.Parse(reply));
}
