using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Cli.Campaign;

/// <summary>Explains the compiler's errors about a shell command in a C# string, and about the use of a step.</summary>
internal static partial class CompilerHints
{
    private const int MaxHints = 3;

    private const string Braces = "in $\"…\", braces enclose C#. For those of awk, find or ${VAR}, double them "
        + "({{print $1}}), or write $$\"\"\"…\"\"\", where only {{name}} is C#";

    private const string RawBraces = "in $\"\"\"…\"\"\", braces enclose C# and cannot be doubled. For those of awk, "
        + "find or ${VAR}, write $$\"\"\"…\"\"\", where only {{name}} is C#";

    private const string Dollars = "only a raw string takes several $: write $$\"\"\"…\"\"\"";

    private const string Backslash =
        "a backslash begins a C# escape. Double it, or put the command in a raw string: \"\"\"…\"\"\"";

    private const string Lines = "a script of several lines, or with double quotes, needs a raw string: \"\"\" at the "
        + "end of a line, then the script, then \"\"\" on a line of its own and indented no further than the script";

    private const string Await = "for an output, write 'await step.Output[\"NAME\"].ReadTextAsync()'; for a step in "
        + "a project, 'await step.WaitAsync()'";

    private const string Order = "a step gets its command first and its settings after that, as in "
        + "c.Step(\"fit\").Run(…).Within(…)";

    /// <summary>The hints for the output of a build, each once.</summary>
    /// <param name="output">The output.</param>
    /// <param name="read">Reads the lines of a source file.</param>
    internal static IEnumerable<string> For(string output, Func<string, string[]> read) => Error().Matches(output)
        .Select(error => (
            File: error.Groups["file"].Value, Line: NumberOf(error, "line"), Hint: HintFor(error, read)))
        .Where(one => one.Hint is not null).DistinctBy(one => (one.File, one.Line)).DistinctBy(one => one.Hint)
        .Take(MaxHints)
        .Select(one => $"Hint for line {one.Line} of {Printable.Of(Path.GetFileName(one.File))}: {one.Hint}.");

    /// <summary>The lines of a source file; none if it cannot be read.</summary>
    internal static string[] ReadSource(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static int NumberOf(Match error, string name) =>
        int.Parse(error.Groups[name].ValueSpan, CultureInfo.InvariantCulture);

    private static string? HintFor(Match error, Func<string, string[]> read) => error.Groups["code"].Value switch
    {
        "CS9006" or "CS9007" => RawBraces,
        "CS8076" or "CS8086" or "CS8087" => Braces,
        "CS9008" => Dollars,
        "CS1009" => Backslash,
        "CS1010" or "CS1039" or "CS8997" or "CS8999" or "CS9000" => Lines,

        // The names of types and members are the same in each language of the compiler.
        "CS1061" or "CS0311" when NotAwaitable().IsMatch(error.Groups["text"].Value) => Await,
        "CS1061" when error.Groups["text"].Value.Contains(nameof(Sdk.StepBuilder), StringComparison.Ordinal) => Order,

        // A syntax error or an unknown name, which may be the shell's text between braces.
        "CS0103" or "CS1003" or "CS1056" or "CS1073" or "CS1525" or "CS1733" or "CS8089" =>
            HintWithin(read(error.Groups["file"].Value), NumberOf(error, "line"), NumberOf(error, "column")),
        _ => null,
    };

    private static string? HintWithin(string[] source, int line, int column)
    {
        if (source.ElementAtOrDefault(line - 1) is not { } text)
        {
            return null;
        }

        string before = text[..Math.Clamp(column - 1, 0, text.Length)];
        if (before.LastIndexOf('{') <= before.LastIndexOf('}'))
        {
            return null;
        }

        // An even number of parts means that the last raw string is still open.
        string[] parts = string.Join('\n', [.. source[..(line - 1)], before]).Split("\"\"\"");
        if (parts.Length % 2 == 0)
        {
            return parts[^2] is [.., not '$', '$'] ? RawBraces : null;
        }

        return OpenInterpolation().IsMatch(before) ? Braces : null;
    }

    [GeneratedRegex(
        @"^(?<file>/.+?)\((?<line>[0-9]{1,7}),(?<column>[0-9]{1,7})\): error (?<code>CS[0-9]{4})(?<text>.*)",
        RegexOptions.Multiline)]
    private static partial Regex Error();

    [GeneratedRegex(@"\b(Activity|Output)\b.*\b(GetAwaiter|IAwaitableStep)\b")]
    private static partial Regex NotAwaitable();

    [GeneratedRegex("""\$@?"(\\.|[^"\\])*$""")]
    private static partial Regex OpenInterpolation();
}
