using Swarm.Agent.EventLog.Connection;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.EventLog;

/// <summary>Which address each connection attempt uses.</summary>
public sealed class BrokerAddressesTests
{
    [Fact]
    public void The_client_is_given_complete_addresses_without_credentials() => Assert.Equal(
        "nats://a:4222,tls://b:1,nats://[::1]:4222",
        new BrokerAddresses("a, tls://ann:s3cret@b:1,nats://token@[::1],", token: null).Url);

    [Fact]
    public void An_advertised_address_is_replaced_by_the_configured_ones_in_turn()
    {
        BrokerAddresses addresses = new("tls://a:1,tls://b:2", token: null);

        Assert.Equal(
            [("a", 1), ("b", 2), ("a", 1)], Enumerable.Range(0, 3).Select(_ => addresses.Next(("10.0.0.7", 1))));
    }

    [Fact]
    public void A_tls_address_is_never_tried_in_place_of_a_plain_one()
    {
        BrokerAddresses addresses = new("tls://a:1,nats://b:2", token: null);

        Assert.Equal(("b", 2), addresses.Next(("b", 2)));
        Assert.Equal(("b", 2), addresses.Next(("10.0.0.7", 1)));
        Assert.Equal(("a", 1), addresses.Next(("a", 1)));
    }

    [Theory]
    [InlineData(" , ")]
    [InlineData("ws://ann:s3cret@a")]
    [InlineData("nats://ann:s3cret@a:port")]
    public void A_malformed_address_is_refused_without_repeating_it(string url)
    {
        SwarmException refused = Assert.Throws<SwarmException>(() => new BrokerAddresses(url, token: null));

        Assert.Contains("pool.url", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", refused.Message, StringComparison.Ordinal);
    }
}
