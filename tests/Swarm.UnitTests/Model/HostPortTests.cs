using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Model;

/// <summary>The text of TCP addresses.</summary>
public sealed class HostPortTests
{
    [Theory]
    [InlineData("login1:443", "login1", false)]
    [InlineData("localhost:1", "localhost", true)]
    [InlineData("127.0.0.2:7411", "127.0.0.2", true)]
    [InlineData("[::1]:7411", "::1", true)]
    [InlineData("[::]:7411", "::", true)]
    [InlineData("[fd00::1]:7411", "fd00::1", false)]
    public void An_address_is_written_as_it_is_read(string text, string host, bool isLocal)
    {
        HostPort read = HostPort.Parse(text, "it");

        Assert.Equal((text, host, isLocal), (read.ToString(), read.Host, read.IsLocal));
        Assert.Equal(read, new HostPort(HostPort.HostOf(text), read.Port));
        Assert.Equal(HostPort.HostOf(text), HostPort.HostOf(HostPort.HostOf(text)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("host")]
    [InlineData("host:0")]
    [InlineData("[::1]")]
    [InlineData("fd00::1:7411")]
    [InlineData("ann@host:1")]
    [InlineData("host\r\nx:1")]
    public void A_malformed_address_is_refused(string text) => Assert.Null(HostPort.Read(text));

    [Fact]
    public void A_listen_address_has_no_port()
    {
        Assert.Equal(System.Net.IPAddress.IPv6Loopback, HostPort.ReadAddress("[::1]"));
        Assert.Null(HostPort.ReadAddress("[::1]:7411"));
    }
}
