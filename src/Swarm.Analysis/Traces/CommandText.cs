using Swarm.Sdk;

namespace Swarm.Analysis.Traces;

/// <summary>Shows an activity's command as its author wrote it.</summary>
public static class CommandText
{
    private const int MaxLineLength = 2000;

    /// <summary>
    /// A script without quotes and without the strict mode that <c>Bash</c> adds, or a program with quoted arguments.
    /// Line breaks are its only control characters.
    /// </summary>
    public static string Of(IEnumerable<string> arguments)
    {
        string[] words = [.. arguments];
        string text = words is [string script] ? script : ShellWords.Join(words);
        text = text.StartsWith(Campaign.StrictMode, StringComparison.Ordinal)
            ? text[Campaign.StrictMode.Length..] : text;
        return string.Join(
            '\n',
            text.TrimEnd().Split('\n').Select(
                line => Printable.Of(line.Replace("\t", "    ", StringComparison.Ordinal), MaxLineLength)));
    }
}
