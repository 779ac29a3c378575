using System.Text.RegularExpressions;

namespace Swarm.Formats.Yaml;

/// <summary>Expands <c>${NAME}</c> from the environment. A backslash before it keeps it literal.</summary>
/// <remarks>
/// Pegasus substitutes in the text of the file, so <c>{pfn: ${HOME}/x}</c> is valid although it is not YAML. Here the
/// braces are masked before parsing and the value is inserted afterwards, so a value is never parsed as YAML.
/// </remarks>
internal sealed partial class Variables(Func<string, string?> environment, Diagnostics diagnostics)
{
    // Unicode reserves these noncharacters for internal use.
    private const char Open = '\uFDD0';
    private const char Literal = '\uFDD1';
    private const char Close = '\uFDD2';

    private readonly HashSet<string> _undefined = [];

    /// <summary>The keys of a site whose values are not used, so that their variables need not be set.</summary>
    internal IReadOnlyList<string> UnusedKeys { get; init; } = [];

    /// <summary>Hides the references of a text from the YAML parser.</summary>
    internal static string Mask(string text) => !text.Contains("${", StringComparison.Ordinal) ? text
        : Reference().Replace(text, match => $"{(match.Value[0] == '$' ? Open : Literal)}{match.Groups[1]}{Close}");

    /// <summary>Replaces the masked references of a value, and reports each undefined variable once.</summary>
    internal string Expand(string masked, Position at, bool isUsed = true) =>
        !masked.Contains(Close) ? masked : Replace(masked, at, isUsed);

    /// <summary>Replaces the references to variables that are set, and leaves the others masked.</summary>
    internal string ExpandKnown(string masked) => !masked.Contains(Close) ? masked : Masked().Replace(
        masked, match => (match.Value[0] == Open ? environment(match.Groups[1].Value) : null) ?? match.Value);

    /// <summary>The first variable that <see cref="ExpandKnown"/> left masked; null if all were set.</summary>
    internal static string? FirstUnsetIn(string masked) => !masked.Contains(Open) ? null
        : Masked().Matches(masked).FirstOrDefault(match => match.Value[0] == Open)?.Groups[1].Value;

    /// <summary>Writes the masked references of a text as <c>${NAME}</c>.</summary>
    internal static string Unmask(string masked) =>
        !masked.Contains(Close) ? masked : Masked().Replace(masked, match => $"${{{match.Groups[1].Value}}}");

    /// <summary>What to do about a variable that is not set.</summary>
    internal static string RemedyFor(string name) => $"export it, or write \\${{{name}}} to keep the text";

    [GeneratedRegex(@"\\?\$\{([A-Za-z_][A-Za-z0-9_]{0,255})\}")]
    private static partial Regex Reference();

    [GeneratedRegex(@"[\uFDD0\uFDD1]([A-Za-z0-9_]+)\uFDD2")]
    private static partial Regex Masked();

    private string Replace(string masked, Position at, bool isUsed) => Masked().Replace(masked, match =>
    {
        string name = match.Groups[1].Value;
        string? value = match.Value[0] == Open ? environment(name) : null;
        if (value is null && isUsed && match.Value[0] == Open && _undefined.Add(name))
        {
            diagnostics.Error(at, $"the variable {name} is not set", RemedyFor(name));
        }

        return value ?? $"${{{name}}}";
    });
}
