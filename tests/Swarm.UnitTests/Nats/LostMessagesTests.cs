using System.Text.Json;
using Swarm.Nats;
using Swarm.Nats.JetStream;
using Xunit;

namespace Swarm.UnitTests.Nats;

/// <summary>
/// Only a replica with a leader can report that a stream lost messages (fault scenario <c>leader-killed</c>, seed 2).
/// </summary>
public sealed class LostMessagesTests
{
    [Theory]
    [InlineData("null", true)]
    [InlineData("""{"name":"c","leader":"n1"}""", true)]
    [InlineData("""{"name":"c"}""", false)]
    public void A_short_stream_counts_as_data_loss_only_if_it_has_a_leader(string cluster, bool isFinal)
    {
        StreamInfo info = JsonSerializer.Deserialize(
            $$"""{"config":{"name":"S","subjects":["s"]},"state":{"last_seq":75},"cluster":{{cluster}} }""",
            JetStreamJson.Default.StreamInfo)!;
        info.RequireUpTo(75);

        Assert.Equal(isFinal, Assert.ThrowsAny<NatsException>(() => info.RequireUpTo(98)) is NatsJSException);
    }
}
