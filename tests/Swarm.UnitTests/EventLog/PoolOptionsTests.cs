using Swarm.Agent.Configuration;
using Xunit;

namespace Swarm.UnitTests.EventLog;

/// <summary>Remote broker addresses need TLS unless the operator allows plaintext.</summary>
public sealed class PoolOptionsTests
{
    [Theory]
    [InlineData(null, 0)]
    [InlineData("tls://broker:4222", 0)]
    [InlineData("nats://127.0.0.1:4222, nats://[::1]:4222, localhost,", 0)]
    [InlineData("nats://broker:4222", 1)]
    [InlineData("NATS://127.0.0.1@broker", 1)]
    [InlineData("tls://one:4222, two:4222, nats://192.0.2.3", 2)]
    public void A_remote_address_needs_tls_unless_plaintext_is_allowed(string? url, int refused)
    {
        PoolOptions options = new() { Url = url };

        Assert.Equal(refused, options.GetProblems().Count());
        Assert.Empty((options with { AllowPlaintext = true }).GetProblems());
    }
}
