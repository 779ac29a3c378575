using System.Net;
using Swarm.Plugins;
using Swarm.Plugins.Movers;
using Xunit;

namespace Swarm.UnitTests.Plugins;

public sealed class BypassingProxyTests
{
    [Theory]
    [InlineData("example.org", "example.org", true)]
    [InlineData("example.org", "data.example.org", true)]
    [InlineData(".example.org", "data.example.org", true)]
    [InlineData("*", "example.net", true)]
    [InlineData("example.org", "badexample.org", false)]
    public void An_exception_includes_its_subdomains(string exception, string host, bool isBypassed) => Assert.Equal(
        isBypassed,
        new BypassingProxy(new WebProxy("http://127.0.0.1:1"), [exception]).IsBypassed(new Uri($"https://{host}/")));

    [Fact]
    public void Exceptions_also_apply_to_the_proxy_of_the_environment() =>
        Assert.IsType<BypassingProxy>(new HttpTransport(new HttpOptions { NoProxy = ["example.org"] }).Proxy());
}
