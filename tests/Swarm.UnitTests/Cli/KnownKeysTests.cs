using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Cli.Configuration;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Enum settings are case-insensitive, and unknown values are refused.</summary>
public sealed class KnownKeysTests
{
    private readonly KnownKeys _keys = new(typeof(AgentOptions));

    [Fact]
    public void Every_setting_has_a_type_that_can_be_checked() =>
        Assert.All(_keys.Patterns, key => Assert.Matches("^$|^'x' is not ", _keys.GetValueError(key, "x") ?? ""));

    [Theory]
    [InlineData("failed", true)]
    [InlineData("Failed", true)]
    [InlineData("sometimes", false)]
    [InlineData("1", false)]
    public void An_enum_setting_accepts_only_its_names(string value, bool isValid) =>
        Assert.Equal(isValid, _keys.GetValueError("execution:keepWorkspaces", value) is null);

    [Theory]
    [InlineData("round-robin", "RoundRobin")]
    [InlineData("swarm-plus", "SwarmPlus")]
    [InlineData("HEFT", "Heft")]
    public void An_enum_value_may_be_written_in_kebab_case(string written, string meant)
    {
        Assert.Null(_keys.GetValueError("agreement:policy", written));
        Assert.Equal(meant, _keys.NormalizeValue("Agreement:Policy", written));
    }

    [Theory]
    [InlineData("logLevel", "LogLevel")]
    [InlineData("log-level", "LogLevel")]
    [InlineData("LOG_LEVEL", "LogLevel")]
    [InlineData("record", "Record")]
    [InlineData("log:level", null)]
    public void Log_level_and_record_keys_are_found_in_any_spelling(string written, string? key) =>
        Assert.Equal(key, _keys.Find(written));

    [Theory]
    [InlineData("debug", true)]
    [InlineData("Information", true)]
    [InlineData("NONE", true)]
    [InlineData("loud", false)]
    [InlineData("3", false)]
    public void The_log_level_must_be_a_known_name(string value, bool isValid) =>
        Assert.Equal(isValid, _keys.GetValueError("LogLevel", value) is null);

    [Fact]
    public void The_log_level_is_case_insensitive_and_defaults_to_information()
    {
        IConfigurationRoot configuration = new ConfigurationBuilder()
            .AddInMemoryCollection([new("LogLevel", "debug")]).Build();

        Assert.Equal(LogLevel.Debug, configuration.Get<AgentOptions>()!.LogLevel);
        Assert.Equal(LogLevel.Information, new AgentOptions().LogLevel);
    }
}
