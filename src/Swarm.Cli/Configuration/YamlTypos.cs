using System.Text.RegularExpressions;

namespace Swarm.Cli.Configuration;

/// <summary>
/// Names the line and cause of common typing errors, which the YAML parser reports later or not at all.
/// </summary>
internal static partial class YamlTypos
{
    /// <summary>
    /// Refuses characters from a word processor or web page that would become part of a key or value.
    /// </summary>
    /// <exception cref="HostConfigurationException">There is one.</exception>
    internal static void RefuseInvisible(string file, string text)
    {
        if (First(file, text, long.MaxValue, line =>
            NonBreakingSpace().IsMatch(line)
                ? "the line has a non-breaking space (U+00A0) where YAML needs a plain one. Retype the spaces"
            : CurlyQuote().IsMatch(line) ? "the value has typographic quotes. Use \" or ', or none"
            : null) is { } problem)
        {
            throw new HostConfigurationException(problem);
        }
    }

    /// <summary>The likely cause of a parser error at or before a line; null if none is recognized.</summary>
    internal static string? Explain(string file, string text, long lastLine) => First(file, text, lastLine, line =>
        TabIndent().IsMatch(line) ? "the line is indented with a tab. YAML allows only spaces"
        : BareIPv6().IsMatch(line) ? "an IPv6 address needs quotes in YAML, as in '::' or '[fd00::1]:7411'"
        : NoSpace().IsMatch(line) ? "write 'key: value', with a colon and a space after the key"
        : null);

    private static string? First(string file, string text, long lastLine, Func<string, string?> problemOf) =>
        text.Split('\n').Index().TakeWhile(line => line.Index - 1 < lastLine)
            .Select(line => problemOf(line.Item) is { } problem ? $"{file}:{line.Index + 1}: {problem}." : null)
            .FirstOrDefault(problem => problem is not null);

    [GeneratedRegex(@"^(?>[ -]*)((?>[\w.-]+):?)?[\u00A0\u202F](?!\s*(#|$))")]
    private static partial Regex NonBreakingSpace();

    [GeneratedRegex(@"^(?>[ -]*)((?>[\w.-]+): +\[?)?[\u2018\u201C\u201E]")]
    private static partial Regex CurlyQuote();

    [GeneratedRegex(@"^[^#'""]*?[ \[,](\[(?>[0-9A-Fa-f:.]+)\]:[0-9]|::(\s|$))")]
    private static partial Regex BareIPv6();

    [GeneratedRegex(@"^ *\t(?>\s*)[^#]")]
    private static partial Regex TabIndent();

    [GeneratedRegex(@"^ *[A-Za-z](?>[\w.-]*)(:[^\s/]| *=)")]
    private static partial Regex NoSpace();
}
