using System.CommandLine;
using System.Reflection;
using System.Text.RegularExpressions;
using Google.Protobuf.Reflection;
using Swarm.Agent.Configuration;
using Swarm.Cli;
using Swarm.Cli.Configuration;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Plugins;
using Swarm.Sdk;
using Swarm.Tests;
using Swarm.UnitTests.Architecture;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Compatibility;

/// <summary>The commands, flags, keys, fields and SDK names that the manual of the last release shows.</summary>
public sealed class DocumentedNamesTests
{
    private const string Listing = "documented.txt";

    private static SourceTree Tree => SourceTree.Repository;

    [Fact]
    public void Each_still_exists_or_has_an_upgrade_step()
    {
        string[] today = [.. Generated(), .. Handwritten()];
        string upgrading = Tree.Find("CHANGELOG.md")!.Text.Split("### Upgrading")[1].Split("\n#")[0];
        string[] released = File.ReadAllLines(ReleasedFixture.PathOf(ReleasedFixture.Releases[^1], Listing));

        // This becomes the listing of the next release.
        HashSet<string> shown = WordsInCode();
        File.WriteAllLines(
            Path.Combine(AppContext.BaseDirectory, Listing),
            Generated().Union(Handwritten().Where(line => NameIn(line).Split('.').All(shown.Contains)))
                .Order(StringComparer.Ordinal));

        Assert.NotEmpty(released);
        Assert.Empty(released.Except(today).Select(NameIn).Except(Matches(upgrading, "`([^`]+)`")));
    }

    private static string NameIn(string line) => line.Split(' ', 2)[1];

    // The reference pages and the proto files list all of these.
    private static IEnumerable<string> Generated()
    {
        Terminal terminal = new(TextWriter.Null, TextWriter.Null, false, false);
        ServiceDescriptor control = V1.Control.Descriptor;
        return
        [
            .. Commands("swarm", SwarmCommands.Create(new CommandBinder(terminal, _ => null, TimeProvider.System))),
            .. Enum.GetValues<ErrorCode>().Select(code => $"exit {code} {ExitCode.Of(code)}"),
            .. new KnownKeys(typeof(AgentOptions)).Patterns.Select(key => $"key {KnownKeys.YamlOf(key)}"),
            .. control.Methods.Select(method => $"rpc {method.Name}"),
            .. Fields(control.Methods.SelectMany(method => new[] { method.InputType, method.OutputType })),
        ];
    }

    // The manual shows only some of these.
    private static IEnumerable<string> Handwritten() =>
    [
        .. InSources("src", @"""(SWARM_[A-Z_]*[A-Z])\b").Select(name => $"variable {name}"),
        .. InSources("src/Swarm.Cli", @"(?:Field|Table|Lines|new|Column<[^(]+>)\(\s*""([a-z]\w*)"",\s*[$""]")
            .Select(name => $"json-key {name}"),
        .. from library in new[] { typeof(Campaign), typeof(ErrorCode), typeof(IActivityPlugin) }
           from type in library.Assembly.GetExportedTypes()
           from member in type.GetMembers(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static)
           where !member.IsDefined(typeof(ObsoleteAttribute))
           select $"sdk {type.Name.Split('`')[0]}.{member.Name}",
    ];

    private static IEnumerable<string> Commands(string path, Command command) =>
    [
        $"command {path}",
        .. command.Options.Where(option => !option.Hidden)
            .SelectMany(option => option.Aliases.Append(option.Name)).Select(name => $"flag {path} {name}"),
        .. command.Subcommands.Where(sub => !sub.Hidden).SelectMany(sub => Commands($"{path} {sub.Name}", sub)),
    ];

    private static IEnumerable<string> Fields(IEnumerable<MessageDescriptor> messages)
    {
        HashSet<MessageDescriptor> seen = [];
        Queue<MessageDescriptor> open = new(messages.Where(seen.Add));
        while (open.TryDequeue(out MessageDescriptor? message))
        {
            foreach (FieldDescriptor field in message.Fields.InFieldNumberOrder())
            {
                yield return $"field {field.FullName.Replace("swarm.v1.", "")} = {field.FieldNumber}";
                if (field.FieldType == FieldType.Message && seen.Add(field.MessageType))
                {
                    open.Enqueue(field.MessageType);
                }
            }
        }
    }

    private static HashSet<string> WordsInCode() =>
    [
        .. from page in Tree.Files
           where page.IsUnder("docs") && !page.IsUnder("docs/design") && Path.GetExtension(page.Path) == ".md"
           from code in Matches(page.Text, "(?s)(```.*?```|`[^`]+`)")
           from word in Matches(code, @"(\w+)")
           select word,
    ];

    private static IEnumerable<string> InSources(string folder, string pattern) =>
        Tree.CSharp(folder).SelectMany(file => Matches(file.Text, pattern));

    private static IEnumerable<string> Matches(string text, string pattern) =>
        Regex.Matches(text, pattern).Select(match => match.Groups[1].Value);
}
