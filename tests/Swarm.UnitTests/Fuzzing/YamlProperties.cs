using System.Text;
using System.Text.Json;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Cli;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.Formats.Yaml;
using Swarm.Lab.Files;
using Swarm.UnitTests.Architecture;
using Xunit;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using SourceFile = Swarm.Formats.Yaml.SourceFile;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>The YAML reader, and the files of experiments, inventories and agents.</summary>
public sealed class YamlProperties : IDisposable
{
    private const string Sample = """
        %YAML 1.1
        ---
        base: &a {name: "x\ty", list: [1, 2.0, ~, 'it''s'], path: ${A}/b}
        merged:
          <<: *a
          ? key
          : !!str value
          text: |
            one
            two
          folded: >-
            three # four
        jobs:
        - &b [*a, *a]
        - - *b
          - \${A}
        ...
        """;

    private readonly ScratchFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task YamlReader_gives_a_mapping_or_an_error() =>
        Fuzz.CheckAsync("YamlReader", 500, Mutations.OfText(Sample), text =>
        {
            Diagnostics diagnostics = new();
            Assert.True(Read(text, diagnostics) is not null || diagnostics.HasErrors);
            return !diagnostics.HasErrors;
        });

    [Theory]
    [InlineData("name: !![ value")]
    [InlineData("name: \"\\ud800\\ud800\"")]
    public void A_malformed_tag_or_escape_is_a_syntax_error(string text)
    {
        Diagnostics diagnostics = new();
        string file = _folder.Write("agent.yaml", Encoding.UTF8.GetBytes(text));

        Assert.Null(Read(text, diagnostics));
        Assert.Contains("a.yml:1: this is not valid YAML: a tag (!) or an escape", diagnostics.ToException().Message);
        Assert.Contains(
            "a tag (!) or an escape", Assert.Throws<HostConfigurationException>(() => YamlSettings.Read(file)).Message);
    }

    [Fact]
    public void A_setting_without_a_key_is_a_syntax_error()
    {
        string file = _folder.Write("agent.yaml", "broker:\n   : 1m\n\nfabric:\n  transferSlots: 4"u8.ToArray());

        Assert.Contains("has no key", Assert.Throws<HostConfigurationException>(() => YamlSettings.Read(file)).Message);
    }

    [Fact]
    public async Task YamlReader_reads_what_a_serializer_wrote()
    {
        ISerializer serializer =
            new SerializerBuilder().WithDefaultScalarStyle(ScalarStyle.DoubleQuoted).DisableAliases().Build();

        await Fuzz.CheckValidAsync("YamlReader-round-trip", 200, Mappings(3), mapping =>
        {
            Diagnostics diagnostics = new();
            YamlSection? read = Read(serializer.Serialize(mapping), diagnostics);
            Assert.False(diagnostics.HasErrors);
            Assert.Equal(
                JsonSerializer.Serialize(mapping), JsonSerializer.Serialize(Plain(new(1, read!.All.ToList()))));
        });
    }

    [Fact]
    public Task An_experiment_is_read_or_refused() =>
        Fuzz.CheckAsync("Experiment", 100, Mutations.OfFile(Samples("experiments")), bytes =>
            Fuzz.AcceptsAsync<FormatException>(() => ExperimentReader.ReadAsync(
                _folder.Write("experiment.yaml", bytes),
                [],
                _ => "a",
                (_, _) => throw new FormatException("the folder has no workload"),
                default)));

    [Fact]
    public Task An_inventory_is_read_or_refused() => Fuzz.CheckAsync(
        "Inventory",
        300,
        Mutations.OfFile("""
            hosts:
              - {ssh: ann@2001:db8::1, address: 192.0.2.1, site: chicago}
              - {ssh: node2, port: 2222, address: 192.0.2.2, site: geneva}
            identity: inventory.yaml
            program: /opt/swarm
            latencies: emulated
            """),
        bytes => Fuzz.Accepts<FormatException>(
            () => InventoryReader.Read(_folder.Write("inventory.yaml", bytes), _ => "a", default)));

    [Fact]
    public Task An_agent_s_configuration_is_read_or_refused() =>
        Fuzz.CheckAsync("AgentSettings", 100, Mutations.OfFile(Samples("agents")), bytes =>
            Fuzz.Accepts<HostConfigurationException>(() => AgentSettings.Read(
                AgentHost.Options, _folder.Write("agent.yaml", bytes), [new("HOME", "/users/ann")], [])));

    // Without comments, which would take most of the edits.
    private static string[] Samples(string folder) =>
    [
        .. Directory.GetFiles(Path.Combine(SourceTree.Root, folder), "*.yaml").Order(StringComparer.Ordinal).Select(
            path => string.Join('\n', File.ReadLines(path).Where(line => !line.TrimStart().StartsWith('#')))),
    ];

    private static YamlSection? Read(string text, Diagnostics diagnostics) =>
        new YamlReader(new SourceFile("/a.yml", "", diagnostics), new Variables(_ => "a", diagnostics), default)
            .Read(text);

    private static Gen<Dictionary<string, object>> Mappings(int depth)
    {
        // The reader replaces variables.
        Gen<string> texts = Mutations.Words.Select(text => text.Replace("${", "{", StringComparison.Ordinal));
        Gen<object> scalars = texts.Select(text => (object)text);
        Gen<object> items = depth == 0 ? scalars : Gen.OneOf(scalars, Mappings(depth - 1).Select(one => (object)one));
        Gen<object> values = Gen.OneOf(items, items.ArrayOf(2).Select(all => (object)all));
        return from count in Gen.Choose(0, 3)
               from pairs in texts.Zip(values).ArrayOf(count)
               select pairs.DistinctBy(pair => pair.Item1).ToDictionary(pair => pair.Item1, pair => pair.Item2);
    }

    private static object? Plain(YamlValue value) => value switch
    {
        { Items: { } items } => items.Select(Plain).ToArray(),
        { Entries: { } entries } => entries.ToDictionary(entry => entry.Key, entry => Plain(entry.Value)),
        _ => value.Text,
    };
}
