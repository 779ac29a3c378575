using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Swarm.UnitTests.Architecture.Rules;

/// <summary>Rules that each log message has a unique event id in its folder's range.</summary>
internal static class LogRules
{
    private const string Agent = "src/Swarm.Agent/";

    /// <summary>The first event id of each folder's range of 100. The longest matching folder applies.</summary>
    private static readonly Dictionary<string, int> s_ranges = new()
    {
        [Agent] = 1000,
        [Agent + "EventLog/"] = 1100,
        [Agent + "EventLog/Broker/"] = 1200,
        [Agent + "Peers/"] = 1300,
        [Agent + "Control/"] = 1400,
        [Agent + "Execution/"] = 1500,
        [Agent + "Storage/"] = 1600,
        [Agent + "Staging/"] = 1600,
        [Agent + "Security/"] = 1700,
        [Agent + "Lab/"] = 1900,
        [Agent + "Advising/"] = 3800,
        [Agent + "Copies/"] = 3900,
        [Agent + "Workers/"] = 4000,
        ["src/Swarm.Plugins/"] = 2000,
        [Agent + "EventLog/Connection/"] = 3000,
        [Agent + "Rpc/"] = 3100,
        [Agent + "Replication/"] = 3200,
        [Agent + "Snapshots/"] = 3300,
        [Agent + "Triggers/"] = 3500,
        [Agent + "Sites/"] = 3700,
    };

    public static IReadOnlyList<ArchitectureRule> All { get; } =
    [
        new("A folder's log messages are in its Log.cs", tree => ArchitectureRule.Matches(
            tree.Sources.Where(file => file.Name != "Log"),
            @"\[LoggerMessage\b",
            "declare it in Log.cs")
            .Concat(ArchitectureRule.Matches(
                tree.Sources, @"\.Log(Trace|Debug|Information|Warning|Error|Critical)\s*\(", "use [LoggerMessage]")))
        {
            Bad =
            [
                .. ArchitectureRule.Samples(
                    "src/A.cs", "class A { [LoggerMessage(1)] void F(); }", "log.LogError(e, \"x\");"),
                .. ArchitectureRule.Samples("src/Log.cs", "log.LogInformation(\"x\");", "log.LogWarning($\"{x}\");"),
            ],
            Good =
            [
                .. ArchitectureRule.Samples("src/Log.cs", "class Log { [LoggerMessage(1)] void F(); }"),
                .. ArchitectureRule.Samples("src/A.cs", "Math.Log(e);"),
            ],
        },
        new("Event ids are unique", tree => Events(tree).GroupBy(line => line.Id)
            .Where(same => same.Count() > 1 && same.Key is not null)
            .SelectMany(same => same.Select(line => line.File.At(line.Offset, $"{same.Key} is taken"))))
        {
            Bad =
            [
                Two("[LoggerMessage(EventId = 1001)]", "[LoggerMessage(1001, LogLevel.Error, \"x\")]"),
                Two("[LoggerMessage(2001)]", "[LoggerMessage(EventIds.Plugins + 1)]"),
            ],
            Good = [Two("[LoggerMessage(EventId = 1001)]", "[LoggerMessage(1002)]")],
        },
        new("An event id is in its folder's range", tree => Events(tree).SelectMany(OutOfRange))
        {
            Bad =
            [
                .. ArchitectureRule.Samples(
                    Agent + "EventLog/Log.cs",
                    "class A { [LoggerMessage(1001)] void F(); }",
                    "class A { [LoggerMessage(Level = B)] void F(); }"),
                .. ArchitectureRule.Samples("src/Swarm.Cli/Log.cs", "class A { [LoggerMessage(1001)] void F(); }"),
            ],
            Good =
            [
                .. ArchitectureRule.Samples(
                    Agent + "EventLog/Log.cs", "class A { [LoggerMessage(Level = B, EventId = 1199)] void F(); }"),
                .. ArchitectureRule.Samples(Agent + "Wire/Log.cs", "class A { [LoggerMessage(1000)] void F(); }"),
            ],
        },
    ];

    private static IEnumerable<(SourceFile File, int Offset, int? Id)> Events(SourceTree tree)
    {
        Dictionary<string, int> named = tree.Sources.Where(file => file.Name == "EventIds")
            .SelectMany(file => Regex.Matches(file.Code, @"\bconst\s+int\s+(\w+)\s*=\s*(\d+)\s*;"))
            .ToDictionary(match => match.Groups[1].Value, match => Number(match.Groups[2].Value));
        return tree.Sources.SelectMany(file => file.Syntax.DescendantNodes().OfType<AttributeSyntax>()
            .Where(attribute => attribute.Name.ToString() == "LoggerMessage")
            .Select(attribute => (file, attribute.SpanStart, IdOf(attribute.ToString(), named))));
    }

    private static IEnumerable<string> OutOfRange((SourceFile File, int Offset, int? Id) line)
    {
        int? from = RangeOf(line.File.Path);
        if (line.Id is not { } id || from is null || id < from || id >= from + 100)
        {
            yield return line.File.At(line.Offset, $"{line.Id} is not in the range of 100 that begins at {from}");
        }
    }

    private static int? IdOf(string attributes, Dictionary<string, int> named)
    {
        Match match = Regex.Match(
            attributes,
            @"LoggerMessage\s*\(\s*([^)]*?\bEventId\s*=\s*)?(EventIds\.(?<name>\w+)\s*\+?\s*)?(?<number>\d+)?");
        int? from = match.Groups["name"].Success
            ? named.TryGetValue(match.Groups["name"].Value, out int value) ? value : null
            : match.Groups["number"].Success ? 0 : null;
        return from + (match.Groups["number"].Success ? Number(match.Groups["number"].Value) : 0);
    }

    private static int? RangeOf(string path)
    {
        string? folder = s_ranges.Keys
            .Where(place => path.StartsWith(place, StringComparison.Ordinal)).MaxBy(place => place.Length);
        return folder is null ? null : s_ranges[folder];
    }

    private static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);

    private static SourceTree Two(string first, string second) => SourceTree.Of(
        ("src/EventIds.cs", "class EventIds { public const int Plugins = 2000; }"),
        ("src/Log.cs", $"class A {{ {first} void F(); }}"),
        ("src/B/Log.cs", $"class B {{ {second} void F(); }}"));
}
