using System.CommandLine;
using System.Text.RegularExpressions;
using Google.Protobuf.Reflection;
using Swarm.Agent.Configuration;
using Swarm.Cli;
using Swarm.Cli.Configuration;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Tests;
using Swarm.UnitTests.Architecture;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Compatibility;

/// <summary>Commands, flags, exit codes, keys, variables, log events and proto fields of the releases.</summary>
public sealed class SurfaceTests
{
    // The generated code has a class with a FileDescriptor for each file.
    private static IEnumerable<FileDescriptor> Protos => typeof(V1.ModelReflection).Assembly.GetExportedTypes()
        .Select(type => type.GetProperty("Descriptor")?.GetValue(null)).OfType<FileDescriptor>();

    [Fact]
    public void Nothing_released_is_removed_or_changed()
    {
        Terminal terminal = new(TextWriter.Null, TextWriter.Null, false, false);
        Command root = SwarmCommands.Create(new CommandBinder(terminal, _ => null, TimeProvider.System));

        ReleasedFixture.AssertStillOffers(
            "surface.txt",
            [
                .. Commands("swarm", root),
                .. Enum.GetValues<ErrorCode>().Select(code => $"exit {code} {ExitCode.Of(code)}"),
                .. new KnownKeys(typeof(AgentOptions)).Patterns.Select(key => $"key {KnownKeys.YamlOf(key)}"),
                .. InSources("src", @"""(SWARM_[A-Z_]*[A-Z])\b").Select(name => $"variable {name}"),
                .. InSources("src", @"\[LoggerMessage\(\s*(?:EventId = )?(\d+),")
                    .Select(number => $"log-event {number}"),

                // The end-to-end tests check where each field is. This also covers those that only rare states show.
                .. InSources("src/Swarm.Cli", @"(?:Field|Table|Lines|new|Column<[^(]+>)\(\s*""([a-z]\w*)"",\s*[$""]")
                    .Select(name => $"json-key {name}"),
                .. Protos.SelectMany(Proto),
            ]);
    }

    private static IEnumerable<string> Commands(string path, Command command) =>
    [
        $"command {path}",
        .. command.Options.SelectMany(option => option.Aliases.Append(option.Name).Select(name =>
            $"flag {path} {name}"
            + $"{(option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0 ? "" : " VALUE")}")),
        .. command.Arguments.Select((_, position) => $"argument {path} {position}"),

        // A new required flag or argument would break existing command lines, so what is optional is recorded too.
        .. Enumerable.Range(0, 4)
            .Where(
                count =>
                    count >= command.Arguments.Sum(one => one.HasDefaultValue ? 0 : one.Arity.MinimumNumberOfValues))
            .Take(command.Subcommands.Count == 0 && !command.Options.Any(option => option.Required) ? 4 : 0)
            .Select(count => $"requires-at-most {path} {count}"),
        .. command.Subcommands.SelectMany(sub => sub.Aliases.Append(sub.Name)
            .SelectMany(name => Commands($"{path} {name}", sub))),
    ];

    private static IEnumerable<string> InSources(string folder, string pattern) => SourceTree.Repository.CSharp(folder)
        .SelectMany(file => Regex.Matches(file.Text, pattern)).Select(match => match.Groups[1].Value);

    private static IEnumerable<string> Proto(FileDescriptor file) =>
    [
        .. file.MessageTypes.SelectMany(Proto),
        .. file.EnumTypes.SelectMany(Proto),
        .. file.Services.SelectMany(service => service.Methods).Select(method =>
            $"rpc /{method.Service.FullName}/{method.Name} {(method.IsClientStreaming ? "stream " : "")}"
            + $"{method.InputType.FullName} -> "
            + $"{(method.IsServerStreaming ? "stream " : "")}{method.OutputType.FullName}"),
    ];

    private static IEnumerable<string> Proto(MessageDescriptor message) =>
    [
        $"message {message.FullName}",
        .. message.Fields.InFieldNumberOrder().Select(field =>
            $"field {field.FullName} = {field.FieldNumber} {(field.IsRepeated ? "repeated " : "")}{TypeOf(field)}"
            + (field.ContainingOneof is { } oneof ? $" in {oneof.Name}" : "")),
        .. message.NestedTypes.SelectMany(Proto),
        .. message.EnumTypes.SelectMany(Proto),
    ];

    private static IEnumerable<string> Proto(EnumDescriptor type) =>
        type.Values.Select(value => $"enum {value.FullName} = {value.Number}");

    private static string TypeOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message => field.MessageType.FullName,
        FieldType.Enum => field.EnumType.FullName,
        FieldType other => other.ToString().ToLowerInvariant(),
    };
}
