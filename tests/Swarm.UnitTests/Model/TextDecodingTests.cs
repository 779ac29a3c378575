using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>Text that was joined from files in different encodings.</summary>
public sealed class TextDecodingTests
{
    [Fact]
    public void A_line_in_Windows_1252_leaves_the_lines_in_UTF_8_intact() =>
        Assert.Equal("café\né\r\nµm", TextDecoding.Decode([.. "café\n"u8, 0xE9, .. "\r\nµm"u8]));
}
