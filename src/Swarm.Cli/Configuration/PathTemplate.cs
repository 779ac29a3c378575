using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Cli.Configuration;

/// <summary>
/// Expands <c>~</c>, <c>$VAR</c> and <c>${VAR}</c> in a configured path. <c>$$</c> is a literal dollar.
/// </summary>
internal static partial class PathTemplate
{
    // The last name of a key that holds a path, unless it ends in File, Root or Roots.
    private static readonly string[] s_names =
    [
        "State", "Socket", "Record", "Plugins", "Programs", "Executable", "Executables", "Data", "SandboxShows",
        "SandboxHides", "Latencies", "Losses", "Program", "Home", "Paths",
    ];

    /// <summary>Whether a key, in the spelling of the options, holds a path.</summary>
    internal static bool IsPath(string key) =>
        key.Split(':').Last(part => !part.All(char.IsAsciiDigit)) is var name
        && (s_names.Contains(name) || name.EndsWith("File", StringComparison.Ordinal)
            || name.TrimEnd('s').EndsWith("Root", StringComparison.Ordinal));

    /// <summary>The path on this host.</summary>
    /// <exception cref="FormatException">A variable is unset or empty, or the template is malformed.</exception>
    internal static string Expand(string template, Func<string, string?> variable) => string.Concat(
        Parts(template).Select(part => !part.IsVariable ? part.Text
            : variable(part.Text) is { Length: > 0 } value ? value
            : throw new FormatException(
                $"the variable {Printable.Of(part.Text, 60)} is not set; set it, or write $$ for a dollar sign")));

    private static IEnumerable<(bool IsVariable, string Text)> Parts(string template) =>
        Part().Matches(template).Select(match => match.Value switch
        {
            "~" when match.Index == 0 => (true, "HOME"),
            ['~', ..] when match.Index == 0 =>
                throw new FormatException("'~USER' is not expanded; write the full path"),
            "$$" => (false, "$"),
            "${" => throw new FormatException("only ${NAME} is expanded, without defaults; write $$ for a dollar sign"),
            _ => match.Groups["name"].Success ? (true, match.Groups["name"].Value) : (false, match.Value),
        });

    [GeneratedRegex(
        @"^~[^/]*|\$\$|\$\{(?<name>[A-Za-z_][A-Za-z0-9_]*)\}|\$(?<name>[A-Za-z_][A-Za-z0-9_]*)|\$\{?|[^$]+")]
    private static partial Regex Part();
}
