using Swarm.Agent.Configuration;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The settings of the metrics listener and the log format.</summary>
public sealed class MonitoringSettingsTests
{
    [Fact]
    public void By_default_the_listener_is_off_and_on_loopback_and_the_ai_variables_are_no_settings()
    {
        AgentSettings settings = AgentSettings.Read(AgentHost.Options, null, [new("SWARM_AI_MODEL", "m")], []);

        AgentOptions options = AgentHost.OptionsOf(settings.Configuration);

        Assert.Equal(
            (null, "127.0.0.1", LogFormat.Text), (options.Metrics.Port, options.Metrics.Listen, options.LogFormat));
        Assert.Empty(settings.Notes);
    }

    [Theory]
    [InlineData(0, "127.0.0.1", "metrics.port")]
    [InlineData(65_536, "127.0.0.1", "metrics.port")]
    [InlineData(7411, "127.0.0.1", "metrics.port")]
    [InlineData(9464, "localhost", "metrics.listen")]
    public void A_wrong_address_is_refused_with_its_key(int port, string listen, string key)
    {
        AgentOptions options = new() { Metrics = new MetricsOptions { Port = port, Listen = listen } };

        string problem = Assert.Single(new AgentOptionsValidator().Validate(null, options).Failures!);

        Assert.Contains($"'{key}'", problem, StringComparison.Ordinal);
    }
}
