using System.Text;
using System.Text.Json;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Nats.JetStream;
using Xunit;

namespace Swarm.UnitTests.Nats;

public sealed class JetStreamWireTests
{
    [Theory]
    [InlineData("$JS.ACK.S.C.2.30.4.1700000000123456789.5")]
    [InlineData("$JS.ACK.dom.hash.S.C.2.30.4.1700000000123456789.5")]
    [InlineData("$JS.ACK._.hash.S.C.2.30.4.1700000000123456789.5.token")]
    public void The_reply_subject_yields_the_delivery_metadata(string reply)
    {
        Assert.True(NatsJSMsgMetadata.TryParse(reply, out NatsJSMsgMetadata m));
        Assert.Equal(("S", "C", new NatsJSSequencePair(30, 4), 2UL, 5UL),
            (m.Stream, m.Consumer, m.Sequence, m.NumDelivered, m.NumPending));
        Assert.Equal(new DateTimeOffset(2023, 11, 14, 22, 13, 20, TimeSpan.Zero).AddTicks(1_234_567), m.Timestamp);
    }

    [Fact]
    public void Other_reply_subjects_are_not_mistaken_for_deliveries() =>
        Prop.ForAll<NonNull<string>>(text => !NatsJSMsgMetadata.TryParse(
            "$JS.ACK.a.b." + text.Get, out _)).QuickCheckThrowOnFailure();

    [Fact]
    public void The_config_echo_may_add_fields_but_not_drop_or_change_them()
    {
        Check("""{"a":1,"b":{"c":["x"]}}""", """{"a":1,"b":{"c":["x"],"d":2},"e":3}""");
        Check("""{"a":0,"b":false,"c":"","d":[],"e":{}}""", "{}");
        NatsJSConfigEchoException e = Assert.Throws<NatsJSConfigEchoException>(() => Check(
            """{"a":1,"b":{"c":["x"]},"d":true,"f":"y"}""", """{"a":2,"b":{"c":["x","z"]},"f":"y"}"""));
        Assert.Equal(
            ["a: asked 1, got 2", """b.c: asked ["x"], got ["x","z"]""", "d: asked true, got nothing"], e.Differences);
    }

    [Fact]
    public void A_configuration_is_written_as_the_server_reads_it()
    {
        var config = new StreamConfig { Name = "S", Subjects = ["a"], MaxAge = TimeSpan.FromSeconds(1) };
        string json = Encoding.UTF8.GetString(JetStreamJson.Bytes(config, JetStreamJson.Default.StreamConfig));
        Assert.Equal(
            """{"name":"S","subjects":["a"],"retention":"limits","storage":"file","max_age":1000000000}""", json);
        StreamConfig back = JsonSerializer.Deserialize(json, JetStreamJson.Default.StreamConfig)!;
        Assert.Equal(TimeSpan.FromSeconds(1), back.MaxAge);
    }

    private static void Check(string asked, string answered) =>
        ConfigEcho.Check("it", JsonElement.Parse(asked), JsonElement.Parse(answered));
}
