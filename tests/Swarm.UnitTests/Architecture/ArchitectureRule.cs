using System.Text.RegularExpressions;

namespace Swarm.UnitTests.Architecture;

/// <summary>An architecture rule, with samples that violate it and samples that do not.</summary>
/// <param name="Name">The rule, as a sentence.</param>
/// <param name="Find">Lists each violation with its path, line and reason.</param>
internal sealed record ArchitectureRule(string Name, Func<SourceTree, IEnumerable<string>> Find)
{
    /// <summary>Samples that must each have a violation.</summary>
    public required IReadOnlyList<SourceTree> Bad { get; init; }

    /// <summary>Samples that must have no violation.</summary>
    public IReadOnlyList<SourceTree> Good { get; init; } = [];

    /// <summary>Samples that each consist of one file at the same path.</summary>
    public static IReadOnlyList<SourceTree> Samples(string path, params string[] texts) =>
        [.. texts.Select(text => SourceTree.Of((path, text)))];

    /// <summary>Reports every match of a pattern in the files' code.</summary>
    public static IEnumerable<string> Matches(IEnumerable<SourceFile> files, string pattern, string what) =>
        files.SelectMany(file => Regex.Matches(file.Code, pattern).Select(match => file.At(match.Index, what)));
}
