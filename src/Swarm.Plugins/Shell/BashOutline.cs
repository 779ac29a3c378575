using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Shell;

/// <summary>
/// Finds the top level of a Bash script. Its outline is a text of the same length in which quoted, escaped and
/// parenthesized text is NUL, and comments, here-documents and continued line ends are spaces.
/// </summary>
internal static partial class BashOutline
{
    /// <summary>The outline; null if the script uses syntax that only Bash itself can parse reliably.</summary>
    internal static string? Of(string script)
    {
        ShellScanner scanner = new(script);
        if (!scanner.IsCertain)
        {
            return null;
        }

        string outline = scanner.Mask(part =>
            part is ShellPart.Comment or ShellPart.Continuation or ShellPart.Document or ShellPart.QuotedDocument
                ? ' ' : '\0');
        return Continuation().Replace(outline, end => new string(' ', end.Length));
    }

    [GeneratedRegex(@"(?<=\||&&|\|&)\s+")]
    private static partial Regex Continuation();
}
