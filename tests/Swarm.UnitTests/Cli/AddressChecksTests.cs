using Microsoft.Extensions.Configuration;
using Swarm.Agent.Configuration;
using Swarm.Cli;
using Swarm.Cli.Agent;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Ports and addresses that cannot work are named before they are needed.</summary>
public sealed class AddressChecksTests
{
    [Theory]
    [InlineData("Broker:Port=7411", "'port' and 'broker.port' both use port 7411")]
    [InlineData("Broker:Port=70000", "'broker.port' is 70000")]
    [InlineData("Broker:Port=9000 Metrics:Port=9000 Listen=0.0.0.0", "'metrics.port' and 'broker.port'")]
    [InlineData("Relays:0=edge:7411", "'port' and 'relays'")]
    public void What_a_start_needs_is_refused(string settings, string message) => Assert.Contains(
        message, Assert.Throws<HostConfigurationException>(() => AgentHost.Validate(Read(settings))).Message);

    [Theory]
    [InlineData("Broker:Port=7411 Join:0=hub:7411", "'port' and 'broker.port'")]
    [InlineData("Broker:ReplicaPort=70000", "'broker.replicaPort' is 70000")]
    [InlineData("Broker:ReplicaPort=9000 Broker:RoutePort=9000", "'broker.replicaPort' and 'broker.routePort'")]
    [InlineData("Advertise=0.0.0.0:7411", "no other agent can dial")]
    [InlineData("Advertise=[::]:7411", "no other agent can dial")]
    public void What_released_versions_start_with_is_a_warning(string settings, string message)
    {
        AgentHost.Validate(Read(settings));

        Assert.Contains(message, Assert.Single(AddressChecks.Of(Read(settings))).Text);
        Assert.Throws<HostConfigurationException>(() => AddressChecks.Require(Read(settings), isStrict: true));
    }

    [Theory]
    [InlineData("Broker:Port=7412 Broker:ReplicaPort=7413 Broker:RoutePort=7414 Advertise=hub:7411")]
    [InlineData("Broker:Port=9000 Metrics:Port=9000 Metrics:Listen=127.0.0.2")]
    [InlineData("Broker:Port=7411 Pool:Url=nats://broker:4222")]
    public void What_works_passes(string settings) => Assert.Empty(AddressChecks.Of(Read(settings)));

    private static AgentOptions Read(string settings) =>
        AgentHost.OptionsOf(new ConfigurationBuilder().AddCommandLine(settings.Split(' ')).Build());
}
