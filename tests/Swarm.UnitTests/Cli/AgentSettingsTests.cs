using System.IO.Pipes;
using Swarm.Agent.Configuration;
using Swarm.Cli;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Merging and validation of settings from the file, the environment and flags.</summary>
public sealed class AgentSettingsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Options with every kind of property.</summary>
    public sealed record Sample
    {
        public string Name { get; init; } = "nobody";

        public int Port { get; init; } = 7411;

        public IReadOnlyList<string> Join { get; init; } = [];

        public Inner Pool { get; init; } = new();

        public IReadOnlyDictionary<string, string> Aliases { get; init; } = new Dictionary<string, string>();
    }

    /// <summary>A nested section.</summary>
    public sealed record Inner
    {
        public string? Url { get; init; }

        public TimeSpan KillGrace { get; init; } = TimeSpan.FromSeconds(2);
    }

    [Fact]
    public void Allow_rules_are_read()
    {
        string file = Path.Combine(_folder.FullName, "agent.yaml");
        File.WriteAllText(file, """
            allow:
              - owners: [ann, '@lab']
                executables: [python3]
                cores: 1.5
                hours: 12
              - owners: ['*']
                data: [raw]
                keepMib: 7
            """);

        AgentSettings settings = AgentSettings.Read(AgentHost.Options, file, [], []);
        IReadOnlyList<AllowOptions> allow = AgentHost.OptionsOf(settings.Configuration).Allow;

        Assert.Equal(2, allow.Count);
        Assert.Equal(["ann", "@lab"], allow[0].Owners);
        Assert.Equal(["python3"], allow[0].Executables);
        Assert.Equal((1.5, 12), (allow[0].Cores, allow[0].Hours));
        Assert.Equal(["raw"], allow[1].Data);
        Assert.Equal(7, allow[1].KeepMib);
    }

    [Fact]
    public void An_unknown_key_in_an_allow_rule_is_reported_with_its_line()
    {
        string file = Path.Combine(_folder.FullName, "agent.yaml");
        File.WriteAllText(file, "allow:\n  - owners: [ann]\n    executable: [python3]\n");

        HostConfigurationException refused = Assert.Throws<HostConfigurationException>(
            () => AgentSettings.Read(AgentHost.Options, file, [], []));

        Assert.Contains("agent.yaml:3", refused.Message, StringComparison.Ordinal);
        Assert.Contains("executables", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Later_sources_win_and_each_value_records_its_source()
    {
        AgentSettings settings = Read(
            """
            # an agent
            name: hpc
            port: 1
            join:
              - a:1
              - b:2
            pool:
              url: nats://x
              kill-grace: 00:00:05
            aliases:
              My-Disk: /data
            """,
            [new("SWARM_PORT", "2"), new("SWARM_POOL__URL", "nats://y"), new("SWARM_AGENT", "z"), new("PATH", "/bin")],
            [
                new Setting("Port", "3", SettingSource.Flag, "--port"),
                new Setting("join:0", "c:3", SettingSource.Flag, "--join"),
            ]);

        Assert.Equal(
            [
                "Aliases:My-Disk=/data (agent.yaml:11)", "Join:0=c:3 (--join)", "Name=hpc (agent.yaml:2)",
                "Pool:KillGrace=00:00:05 (agent.yaml:9)", "Pool:Url=nats://y (SWARM_POOL__URL)", "Port=3 (--port)",
            ],
            settings.Effective.Select(setting => $"{setting.Key}={setting.Value} ({setting.Place})"));
        Assert.Equal("nats://y", settings.Get("pool:url"));
    }

    [Fact]
    public void Unknown_keys_are_reported_with_their_line_and_the_nearest_known_key()
    {
        HostConfigurationException wrong = Assert.Throws<HostConfigurationException>(() => Read(
            "name: x\npool:\n  urll: y\ncompletely: different\n",
            [],
            [new Setting("pool:killgrce", "1", SettingSource.Flag, "--set pool.killgrce")]));

        Assert.Equal(
            [
                "agent.yaml:3: there is no setting 'pool.urll'; did you mean 'pool.url'?",
                "agent.yaml:4: there is no setting 'completely'. 'swarm agent doctor' lists all settings.",
                "--set pool.killgrce: there is no setting 'pool.killgrce'; did you mean 'pool.killGrace'?",
            ],
            wrong.Message.Split('\n'));
    }

    [Fact]
    public void A_value_of_the_wrong_type_is_reported_with_its_source()
    {
        HostConfigurationException wrong = Assert.Throws<HostConfigurationException>(() => Read(
            "pool:\n  killGrace: soon\n", [], [new Setting("Port", "many", SettingSource.Flag, "--port")]));

        Assert.Equal(
            [
                "agent.yaml:2: 'soon' is not a duration such as 90s, 15m, 1h30m, 7d, 48:00:00 or 2-00:00:00; correct "
                + "'pool.killGrace'",
                "--port: 'many' is not an integer within range; correct 'port'",
            ],
            wrong.Message.Split('\n'));
    }

    [Theory]
    [InlineData("30s", "00:00:30")]
    [InlineData("15 m", "00:15:00")]
    [InlineData("36h", "1.12:00:00")]
    [InlineData("00:00:05", "00:00:05")]
    [InlineData("24:00:00", "1.00:00:00")]
    [InlineData("168:00:00", "7.00:00:00")]
    [InlineData("2-00:00:00", "2.00:00:00")]
    [InlineData("1-12", "1.12:00:00")]
    [InlineData("1-0:30", "1.00:30:00")]
    [InlineData("1.12:00:00", "1.12:00:00")]
    [InlineData("1h30m", "01:30:00")]
    [InlineData("1.5 Hours", "01:30:00")]
    [InlineData("1 min 250ms", "00:01:00.2500000")]
    public void Durations_with_units_are_parsed(string written, string meant) =>
        Assert.Equal(meant, Read($"pool:\n  killGrace: {written}\n", [], []).Get("pool:killGrace"));

    [Theory]
    [InlineData("30")] // which .NET parses as 30 days
    [InlineData("1h30")]
    [InlineData("00:61:00")]
    [InlineData("999999w999999w")]
    [InlineData("00:30")]
    [InlineData("-5s")]
    public void An_ambiguous_or_invalid_duration_is_refused(string written)
    {
        HostConfigurationException wrong = Assert.Throws<HostConfigurationException>(
            () => Read($"pool:\n  killGrace: {written}\n", [], []));

        Assert.Contains(
            $"agent.yaml:2: '{written}' is not a duration such as 90s", wrong.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_may_be_comma_separated()
    {
        AgentSettings settings = Read("join: a:1, b:2\n", [], []);

        Assert.Equal(["Join:0=a:1", "Join:1=b:2"], settings.Effective.Select(one => $"{one.Key}={one.Value}"));
        Assert.Equal("c:3", Read("join: a:1, b:2\n", [new("SWARM_JOIN", "c:3")], []).Effective.Single().Value);
        Assert.Empty(Read("join:\n", [], []).Effective);
    }

    [Theory]
    [InlineData("join: []")]
    [InlineData("join: ' '")]
    public void An_empty_list_is_refused_because_it_would_mean_the_default(string yaml)
    {
        HostConfigurationException wrong = Assert.Throws<HostConfigurationException>(() => Read(yaml, [], []));

        Assert.Contains("agent.yaml:1: 'join' is an empty list", wrong.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_environment_variable_is_only_a_warning()
    {
        AgentSettings settings = Read("", [new("SWARM_PROT", "1"), new("SWARM_CAMPAIGN_MODE", "run")], []);

        Assert.Equal("SWARM_PROT: there is no setting 'pROT'; did you mean 'port'?", Assert.Single(settings.Notes));
    }

    [Theory]
    [InlineData("name: [", "agent.yaml:")]
    [InlineData("name: a\nname: b", "agent.yaml:2")]
    [InlineData("- a\n- b", "agent.yaml:1")]
    [InlineData("a: 1\n---\nb: 2", "agent.yaml")]
    [InlineData("name: x\n  port: 1", "agent.yaml:2")]
    public void Invalid_yaml_is_refused_with_its_line(string yaml, string place)
    {
        HostConfigurationException wrong = Assert.Throws<HostConfigurationException>(() => Read(yaml, [], []));

        Assert.Contains(place, wrong.Message);
    }

    [Fact]
    public void An_empty_file_sets_nothing() => Assert.Empty(Read("", [], []).Effective);

    [Fact]
    public void A_missing_file_is_refused() => Assert.Throws<HostConfigurationException>(
        () => AgentSettings.Read(typeof(Sample), Path.Combine(_folder.FullName, "none.yaml"), [], []));

    [Fact]
    public void A_pipe_that_was_read_is_not_taken_for_an_empty_file()
    {
        using AnonymousPipeServerStream pipe = new(PipeDirection.In);
        pipe.DisposeLocalCopyOfClientHandle();
        string path = $"/proc/self/fd/{pipe.SafePipeHandle.DangerousGetHandle()}";

        Assert.Contains("is a pipe", Assert.Throws<HostConfigurationException>(() => YamlSettings.Read(path)).Message);
    }

    [Fact]
    public void Defaults_are_read_from_the_options()
    {
        DefaultValues defaults = new(typeof(Sample));

        Assert.Equal("7411", defaults.Of("Port"));
        Assert.Equal("00:00:02", defaults.Of("Pool:KillGrace"));
        Assert.Null(defaults.Of("Pool:Url"));
    }

    private AgentSettings Read(
        string yaml, IEnumerable<KeyValuePair<string, string>> variables, IEnumerable<Setting> flags)
    {
        string file = Path.Combine(_folder.FullName, "agent.yaml");
        File.WriteAllText(file, yaml);
        return AgentSettings.Read(typeof(Sample), file, variables, flags);
    }
}
