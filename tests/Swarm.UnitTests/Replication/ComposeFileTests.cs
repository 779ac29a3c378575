using System.CommandLine;
using System.Text.RegularExpressions;
using Swarm.Cli;
using Swarm.UnitTests.Architecture;
using Xunit;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;
using YamlDotNet.Serialization;

namespace Swarm.UnitTests.Replication;

/// <summary>A static check of <c>compose.yaml</c>. <c>tests/image.sh --compose</c> runs it.</summary>
public sealed class ComposeFileTests
{
    [Fact]
    public void Every_command_parses_and_every_volume_is_declared()
    {
        RootCommand root = SwarmCommands.Create(new CommandBinder(null!, _ => null, TimeProvider.System));
        YamlStream yaml = [];
        yaml.Load(new StringReader(SourceTree.Repository.Find("compose.yaml")!.Text));
        YamlNode file = yaml.Documents[0].RootNode;
        YamlNode[] services = [.. ((YamlMappingNode)file["services"]).Children.Values];
        string[] commands =
        [
            .. services.Select(service => ((YamlMappingNode)service).Children.ContainsKey("command")
                    ? service : file["x-agent"])
                .Select(service => string.Join(' ', (YamlSequenceNode)service["command"]))
                .SelectMany(command => command.Contains('\n')
                    ? Regex.Matches(command, @" swarm ([^<>\n]+)").Select(match => match.Groups[1].Value) : [command]),
        ];

        Assert.Equal(
            ["agent", "init", "join", "invite", "status"], commands.Select(line => line.Split(' ')[0]).Distinct());
        Assert.All(commands, command => Assert.Empty(root.Parse(command).Errors));
        Assert.Equal(
            ((YamlMappingNode)file["volumes"]).Children.Keys.Select(key => $"{key}").Order(),
            services.SelectMany(service => (YamlSequenceNode)service["volumes"])
                .Select(volume => $"{volume}".Split(':')[0]).Distinct().Order());
    }

    [Fact]
    public void No_volume_is_named_like_a_Windows_drive() =>
        Assert.DoesNotMatch(@"[""' \[][A-Za-z]:/", SourceTree.Repository.Find("compose.yaml")!.Text);

    [Fact]
    public void One_service_builds_the_image_and_none_pulls_it()
    {
        MergingParser parser = new(new Parser(new StringReader(SourceTree.Repository.Find("compose.yaml")!.Text)));
        object all = new Deserializer().Deserialize<Dictionary<string, object>>(parser)["services"];
        Dictionary<object, object>[] services =
            [.. ((Dictionary<object, object>)all).Values.Cast<Dictionary<object, object>>()];

        Assert.Single(services, service => service.ContainsKey("build"));
        Assert.All(services, service => Assert.Equal(
            ("localhost/swarm-agent", service.ContainsKey("build") ? "build" : "never"),
            ($"{service["image"]}", $"{service["pull_policy"]}")));
    }
}
