using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>No encoding is guessed.</summary>
public sealed class TextDecodingTests
{
    [Theory]
    [InlineData("C581C3B364C5BA")]
    [InlineData("EFBBBFC581C3B364C5BA")]
    [InlineData("FFFE4101F30064007A01")]
    [InlineData("FEFF014100F30064017A")]
    public void UTF_8_and_what_a_mark_announces_are_read(string hex) => Assert.Equal("Łódź", Read(hex));

    [Theory]
    [InlineData("A3F3649F")]
    [InlineData("EFBBBFA3F3649F")]
    [InlineData("61006200")]
    public void A_code_page_and_UTF_16_without_a_mark_are_refused(string hex) =>
        Assert.Equal("is not text in UTF-8", Assert.Throws<FormatException>(() => Read(hex)).Message);

    private static string Read(string hex) => TextDecoding.Read(new MemoryStream(Convert.FromHexString(hex)), 100);
}
