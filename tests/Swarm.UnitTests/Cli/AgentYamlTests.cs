using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Cli;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.UnitTests.Architecture;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>An agent's YAML as operators write and save it.</summary>
public sealed class AgentYamlTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("state: ~/s", "State", "/users/ann/s")]
    [InlineData("fabric:\n  root: $SCRATCH/swarm", "Fabric:Root", "/scr/$x/swarm")]
    [InlineData("fabric.root: ${SCRATCH}2/a~$$b$", "Fabric:Root", "/scr/$x2/a~$b$")]
    [InlineData("plugins: shell, ~/p.dll", "Plugins:1", "/users/ann/p.dll")]
    [InlineData("movers.ssh:\n  keyFile: ~/.ssh/id", "Movers:Ssh:KeyFile", "/users/ann/.ssh/id")]
    [InlineData("tags: [$SCRATCH]", "Tags:0", "$SCRATCH")]
    [InlineData("fabric.transferSlots: 8", "Fabric:TransferSlots", "8")]
    [InlineData("name: hpc\u00A0\r\nport: 0\r\n", "Name", "hpc")]
    [InlineData("allow:\n- &a {owners: [x], cores: 1}\n- cores: 2\n  <<: *a", "Allow:1:Cores", "2")]
    public void Paths_variables_and_anchors_are_expanded(string yaml, string key, string expected) =>
        Assert.Equal(expected, Read(yaml).Get(key));

    [Fact]
    public void A_byte_order_mark_names_the_encoding() => Assert.Equal(
        "/data/Müller",
        Read([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("state: /data/Müller")]).Get("State"));

    [Theory]
    [InlineData("name: a\nstate: $UNSET/x", ":2: in 'state', the variable UNSET is not set")]
    [InlineData("state: ~bob/x", ":1: in 'state', '~USER' is not expanded")]
    [InlineData("state: ${A:-/tmp}", "only ${NAME} is expanded")]
    [InlineData("name: a\ntags: [a]\nfabric:\n\ttransferSlots: 8", ":4: the line is indented with a tab")]
    [InlineData("fabric:\ntransferSlots: 8", ":2: 'transferSlots' follows the empty section 'fabric' at agent.yaml:1")]
    [InlineData("name: a\nadvertise: [fd00::1]:7411", ":2: an IPv6 address needs quotes")]
    [InlineData("join:\n- [fd00::1]:7411", ":2: an IPv6 address needs quotes")]
    [InlineData("listen: ::\nport: 1", ":1: an IPv6 address needs quotes")]
    [InlineData("fabric: 8", ":1: 'fabric' is a section")]
    [InlineData("# x\nname:\u00A0hpc\nport: 0", ":2: the line has a non-breaking space")]
    [InlineData("name: \u201Chpc\u201D", ":1: the value has typographic quotes")]
    [InlineData("name: a\nport:0\ncores: 1", ":2: write 'key: value'")]
    [InlineData("allow:\n- owners: [*all]", ":2: the alias '*all' has no complete anchor")]
    [InlineData("tags: &a [*a]", "has no complete anchor")]
    public void A_mistake_is_named_with_its_line_and_cause(string yaml, string expected) =>
        Assert.Contains(
            expected, Assert.Throws<HostConfigurationException>(() => Read(yaml)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_key_without_a_value_is_a_warning() => Assert.Equal(
        [
            "agent.yaml:1: 'name' has no value, so its default applies",
            "agent.yaml:3: the section 'pool' is empty, so its defaults apply",
            "agent.yaml:5: 'cores' has no value, so its default applies",
        ],
        Read("name: \n\npool:\n  # url: x\ncores:\n").Notes);

    [Fact]
    public void A_key_without_a_value_has_its_default()
    {
        AgentOptions usual = new();
        AgentOptions read = AgentHost.OptionsOf(
            Read("cores:\nlisten:\npeers: {forward: }\nworkers: {groups: [{name: a, idle: }]}").Configuration);

        Assert.Equal((usual.Cores, usual.Listen, true), (read.Cores, read.Listen, read.Peers.Forward));
        Assert.Equal(TimeSpan.FromMinutes(5), Assert.Single(read.Workers.Groups).Idle);
    }

    [Fact]
    public void Input_past_a_limit_is_refused()
    {
        string Aliases(string item) => "a0: &a0 [x]\n" + string.Concat(Enumerable.Range(1, 40).Select(
            i => $"a{i}: &a{i} [{item.Replace("#", $"*a{i - 1}", StringComparison.Ordinal)}]\n"));
        (string Yaml, string Limit)[] cases =
        [
            ("tags: " + new string('[', 100_000), "more than 32 levels"),
            (Aliases("#"), "more than 32 levels"),
            (Aliases("#,#,#,#"), "more than 20000 keys and values"),
            ($"tags: [{string.Join(',', Enumerable.Repeat('a', 100_000))}]", "more than 20000 keys and values"),
            ($"tags: {string.Join(',', Enumerable.Repeat('a', 30_000))}", "more than 20000 settings"),
            ($"name: &a {new string('a', 500_000)}\ntags: [{string.Join(',', Enumerable.Repeat("*a", 20))}]",
                "4 MiB of text"),
            (new string('#', YamlLimits.MaxBytes + 1), "larger than 1 MiB"),
        ];

        Assert.All(cases, one => Assert.Contains(
            one.Limit, Assert.Throws<HostConfigurationException>(() => Read(one.Yaml)).Message,
            StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_shipped_schema_is_the_generated_one()
    {
        CliRunner swarm = new();

        Assert.Equal(0, await swarm.RunAsync("agent", "schema"));

        Assert.Contains(
            "\"description\": \"The total cores available to activities.", swarm.Output, StringComparison.Ordinal);
        Assert.True(
            swarm.Output == await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, "agents", "agent.schema.json")),
            "run: swarm agent schema > agents/agent.schema.json");
    }

    private AgentSettings Read(string yaml) => Read(Encoding.UTF8.GetBytes(yaml));

    private AgentSettings Read(byte[] bytes)
    {
        string file = Path.Combine(_folder.FullName, "agent.yaml");
        File.WriteAllBytes(file, bytes);
        return AgentSettings.Read(AgentHost.Options, file, [new("HOME", "/users/ann"), new("SCRATCH", "/scr/$x")], []);
    }
}
