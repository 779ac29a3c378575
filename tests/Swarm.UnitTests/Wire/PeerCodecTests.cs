using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.UnitTests.Wire;

public sealed class PeerCodecTests
{
    [Fact]
    public void Every_message_round_trips() => Check.QuickThrowOnFailure(Prop.ForAll(
        PeerMessageGenerators.All.ToArbitrary(),
        message =>
        {
            byte[] bytes = PeerCodec.Encode(message).ToByteArray();

            Assert.Equal(Shape.Of(message), Shape.Of(PeerCodec.Decode(WireParser.Parse(PeerEnvelope.Parser, bytes))));
        }));

    [Fact]
    public void The_generator_covers_every_message_type()
    {
        HashSet<Type> made =
            [.. PeerMessageGenerators.All.Sample(2000, new Rnd(1), 50).Select(message => message.GetType())];

        Assert.Equal(typeof(PeerMessage).GetNestedTypes().ToHashSet(), made);
    }

    [Fact]
    public void Corrupt_messages_throw_only_documented_exceptions() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(2000),
        Prop.ForAll(
            Damage.To(PeerMessageGenerators.All.Select(message => PeerCodec.Encode(message).ToByteArray()))
                .ToArbitrary(),
            bytes =>
            {
                if (TryParse(bytes) is { } envelope)
                {
                    Exception? refusal = Record.Exception(() => PeerCodec.Decode(envelope));

                    Assert.True(refusal is null or FormatException, refusal?.ToString());
                }
            }));

    [Fact]
    public void Out_of_range_fields_throw_only_documented_exceptions() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(5000),
        Prop.ForAll(
            MutatedMessages.From(PeerMessageGenerators.All.Select(PeerCodec.Encode)).ToArbitrary(),
            envelope =>
            {
                Exception? refusal = Record.Exception(() => PeerCodec.Decode(envelope));

                Assert.True(refusal is null or FormatException, refusal?.ToString());
            }));

    [Fact]
    public void A_message_of_an_unknown_kind_is_refused() =>
        Assert.Throws<FormatException>(() => PeerCodec.Decode(new PeerEnvelope()));

    [Fact]
    public void A_data_query_without_a_digest_or_path_is_refused() =>
        Assert.Throws<FormatException>(() => PeerCodec.Decode(new PeerEnvelope { Needed = new() { Number = 1 } }));

    [Theory]
    [InlineData("@agentdir/x")]
    [InlineData("https://example.org/x")]
    [InlineData("b://../x")]
    [InlineData("relative")]
    public void A_data_query_needs_a_path_on_an_agent(string reference) =>
        Assert.Throws<FormatException>(() => PeerCodec.Decode(new PeerEnvelope { Needed = new() { At = reference } }));

    private static PeerEnvelope? TryParse(byte[] bytes)
    {
        try
        {
            return WireParser.Parse(PeerEnvelope.Parser, bytes);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
