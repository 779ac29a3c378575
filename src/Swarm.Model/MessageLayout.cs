namespace Swarm.Model;

/// <summary>
/// The layout of a failure's message, for showing parts of it: a line that starts with the cause, the end of the
/// program's output, and then hints and the place of the workspace. No decision may depend on it.
/// </summary>
internal static class MessageLayout
{
    /// <summary>How the line with a remedy begins.</summary>
    internal const string Hint = "hint: ";

    /// <summary>How the line with the place of the workspace begins.</summary>
    internal const string Workspace = "workspace kept on ";

    /// <summary>The first line, without the words that introduce the program's output.</summary>
    internal static string Headline(string message)
    {
        string line = message.Split('\n', 2)[0];
        return line.EndsWith(':') && line.LastIndexOf("; ", StringComparison.Ordinal) is > 0 and int cut ? line[..cut]
            : line;
    }

    /// <summary>The first line and, if that introduces output, the last one before the workspace.</summary>
    internal static string Summary(string message) =>
        message.Split('\n').Where(line => !IsWorkspace(line)).ToArray() switch
        {
            [[.., ':'] head, .., var last] => $"{head} {last}",
            var lines => lines.FirstOrDefault(""),
        };

    /// <summary>The first hint; null if there is none.</summary>
    internal static string? HintOf(string message) =>
        Array.Find(message.Split('\n'), line => line.StartsWith(Hint, StringComparison.Ordinal));

    /// <summary>The hint for a failure on the only node that there was, which says how to get another.</summary>
    internal static string NodeHint(string group, string host) =>
        $"{Hint}no other node was there to try. If {host} is broken, run 'swarm worker set {group} --exclude {host}'";

    /// <summary>Indents the lines after the first, except the place of the workspace.</summary>
    internal static IEnumerable<string> Indent(IEnumerable<string> lines) =>
        lines.Select((line, index) => index == 0 || IsWorkspace(line) ? line : "  " + line);

    private static bool IsWorkspace(string line) => line.StartsWith(Workspace, StringComparison.Ordinal);
}
