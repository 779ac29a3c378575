using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

public sealed class UrlPasswordTests
{
    [Theory]
    [InlineData("https://ann:p@ss@example.org/a?sig=x", "https://ann:***@example.org/a?***")]
    [InlineData("https://:token@example.org/a", "https://:***@example.org/a")]
    [InlineData("sftp://ann:pw@example.org:22/a", "sftp://ann:***@example.org:22/a")]
    [InlineData("sftp://ann@example.org:22/a@b", "sftp://ann@example.org:22/a@b")]
    [InlineData("https://example.org:8443/a@b", "https://example.org:8443/a@b")]
    public void A_password_is_hidden_in_a_reference_and_in_a_command(string url, string shown)
    {
        Assert.Equal(shown, DataRef.Parse(url).Redacted);
        Assert.Equal($"get '{shown}' me@host", DataRef.Redact($"get '{url}' me@host"));
    }
}
