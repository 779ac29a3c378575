using System.Buffers;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Nats;
using Swarm.Nats.Adapters;
using Xunit;

namespace Swarm.UnitTests.Nats;

public sealed class NatsHeadersTests
{
    [Fact]
    public void Any_bytes_are_read_as_headers_without_an_error() =>
        Prop.ForAll<byte[]>(bytes =>
            Conversions.ToHeaders(new ReadOnlySequence<byte>([.. "NATS/1.0\r\nA: 1\r\n"u8, .. bytes])).Count >= 1)
            .QuickCheckThrowOnFailure();

    [Theory]
    [InlineData("", "x")]
    [InlineData("a b", "x")]
    [InlineData("a:", "x")]
    [InlineData("ü", "x")]
    [InlineData("a", "x\r")]
    [InlineData("a", "x\ny")]
    public void Names_and_values_that_break_the_framing_are_refused(string name, string value) =>
        Assert.Throws<NatsException>(() => new NatsHeaders { { name, value } });

    [Fact]
    public void Setting_a_name_replaces_its_values_and_names_keep_their_case()
    {
        var headers = new NatsHeaders { { "A", "1" }, { "A", "2" }, { "a", "3" } };
        Assert.Equal("2", headers["A"]);
        headers["A"] = "4";
        Assert.Equal(2, headers.Count);
        Assert.Equal("4", headers["A"]);
        Assert.Equal("3", headers["a"]);
        Assert.False(headers.TryGetLastValue("B", out _));
    }
}
