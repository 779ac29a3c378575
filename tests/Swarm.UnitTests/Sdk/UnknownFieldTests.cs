using Google.Protobuf;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Sdk;

/// <summary>An agent refuses a campaign with a field that it would ignore.</summary>
public sealed class UnknownFieldTests
{
    // Field 99, set to 1, at each level of a campaign.
    [Theory]
    [InlineData("980601", "swarm.v1.Campaign")]
    [InlineData("1a060a0161980601", "swarm.v1.Activity")]
    [InlineData("1a053203980601", "swarm.v1.Input")]
    [InlineData("1a056203980601", "swarm.v1.Resources")]
    [InlineData("2203980601", "swarm.v1.CarriedFile")]
    public void An_unknown_field_is_found_at_any_depth(string hex, string message)
    {
        byte[] bytes = [.. Everything().ToByteArray(), .. Convert.FromHexString(hex)];

        SwarmException refused = Assert.Throws<SwarmException>(() => UnknownFields.RequireNone(bytes, "agent a"));

        Assert.Equal(ErrorCode.CampaignInvalid, refused.Code);
        Assert.Contains($"field 99 of {message}, which agent a", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Known_fields_pass_and_malformed_bytes_are_left_to_the_decoder()
    {
        Assert.Null(Record.Exception(() => UnknownFields.RequireNone(Everything().ToByteArray(), "agent a")));
        Assert.Null(
            Record.Exception(() => UnknownFields.RequireNone(Convert.FromHexString("1afdffffff07"), "agent a")));
    }

    private static V1.Campaign Everything() => new()
    {
        Id = "c",
        Traceparent = "t",
        Files = { new V1.CarriedFile { Path = "f", Digest = ModelCodec.Encode(Digest.Of("f"u8)) } },
        Activities =
        {
            Enumerable.Range(0, 500).Select(i => new V1.Activity
            {
                Name = $"a{i}",
                Options = { { "k", "v" } },
                Inputs = { new V1.Input { Reference = "f" }, new V1.Input() },
                Resources = new V1.Resources { Gpus = 1 },
                Intermediate = true,
            }),
        },
    };
}
