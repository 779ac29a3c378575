using Swarm.Nats;
using Swarm.Nats.Adapters;
using Xunit;

namespace Swarm.UnitTests.Nats;

public sealed class NatsUriTests
{
    [Fact]
    public void Credentials_in_addresses_are_parsed_and_never_printed()
    {
        NatsUri[] uris = NatsUri.ParseList(
            "host, nats://127.0.0.1:1, tls://a%40b:c%3Ad@[::1]:7 ,nats://t0ken@x", NatsAuthOpts.None);
        Assert.Equal(["nats://host:4222", "nats://127.0.0.1:1", "tls://[::1]:7", "nats://x:4222"],
            uris.Select(uri => uri.ToString()));
        Assert.Equal(("a@b", "c:d"), (uris[2].Auth.Username, uris[2].Auth.Password));
        Assert.Equal("t0ken", uris[3].Auth.Token);
        Assert.True(uris[2].IsTls);
        Assert.DoesNotContain("c:d", $"{uris[2].Auth}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" , ")]
    [InlineData("http://a")]
    [InlineData("nats://")]
    [InlineData("nats://a:99999")]
    public void An_invalid_address_is_refused(string urls) =>
        Assert.Throws<NatsException>(() => NatsUri.ParseList(urls, NatsAuthOpts.None));
}
