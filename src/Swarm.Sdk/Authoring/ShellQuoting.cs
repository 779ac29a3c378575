using System.Text;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>Says how each position of a POSIX shell script is quoted, and puts values there.</summary>
internal sealed partial class ShellQuoting
{
    private static readonly string[] s_shells = ["sh", "bash", "dash", "ash", "ksh", "mksh", "zsh"];

    private readonly string _script;
    private readonly ShellScanner _scanner;
    private readonly Context[] _contexts;

    internal ShellQuoting(string script)
    {
        _script = script;
        _scanner = new ShellScanner(script);
        _contexts = new Context[script.Length];
        foreach ((ShellPart part, Range range) in _scanner.Parts)
        {
            if (ContextIn(part) is { } context)
            {
                _contexts.AsSpan(range).Fill(context);
            }
        }
    }

    private enum Context
    {
        Unquoted,
        SingleQuotes,
        DollarQuotes,
        DoubleQuotes,
        QuotedHereDocument,
    }

    /// <summary>Whether an interpreter reads the language of POSIX shells.</summary>
    internal static bool IsPosix(string shell) => s_shells.Contains(RefPath.BaseName(shell));

    /// <summary>Whether a position is outside all quotes and here-documents.</summary>
    internal bool IsUnquoted(int position) => _contexts[position] == Context.Unquoted;

    /// <summary>The text that expands variables at a position without splitting them; null if there is none.</summary>
    internal string? Embed(string expansion, int position) => _contexts[position] switch
    {
        Context.Unquoted => $"\"{expansion}\"",
        Context.SingleQuotes => $"'\"{expansion}\"'",
        Context.DollarQuotes => $"'\"{expansion}\"$'",
        Context.DoubleQuotes => expansion,
        _ => null,
    };

    /// <summary>Whether a position is between backquotes, where no quotes protect a backquote or a backslash.</summary>
    internal bool IsInBackquotes(int position) => BackquotesAround(position) is not null;

    /// <summary>Whether a position is in an arithmetic expression, where Bash evaluates even quoted text.</summary>
    internal bool IsInArithmetic(int position) => _scanner.Parts.LastOrDefault(
        one => ContextIn(one.Part) == Context.Unquoted && one.Range.Start.Value <= position
            && position < one.Range.End.Value).Part == ShellPart.Arithmetic
        || BeginsSubstring().IsMatch(_script.AsSpan(0, position))
        || (_script.LastIndexOf("[[ ", position, StringComparison.Ordinal)
                > _script.LastIndexOf(" ]]", position, StringComparison.Ordinal)
            && (EndsInComparison().IsMatch(_script.AsSpan(0, position)) || Compares().IsMatch(_script, position)));

    /// <summary>Replaces the matches of a pattern, as <see cref="Fill"/> does.</summary>
    internal string Replace(Regex pattern, MatchEvaluator embed, Action<string, string> refuse) => Fill(
        [.. pattern.Matches(_script).Select(match => (match.Index..(match.Index + match.Length), embed(match)))],
        refuse);

    /// <summary>The script with values in its holes, where the code around a value cannot undo its quoting.</summary>
    /// <param name="values">The holes in their order, each with a text that is quoted for its position.</param>
    /// <param name="refuse">Receives a problem and its remedy.</param>
    internal string Fill(IReadOnlyList<(Range Hole, string Text)> values, Action<string, string> refuse)
    {
        StringBuilder joined = new();
        Stack<(int Position, int Start)> exposed = [];
        int end = 0;
        foreach ((Range hole, string value) in values)
        {
            joined.Append(_script.AsSpan(end..hole.Start));
            if (_script.AsSpan(..hole.Start) is [.., '\\' or '$'] or [.., '\\', '\n'])
            {
                exposed.Push((hole.Start.Value, joined.Length));
            }

            joined.Append(value);
            end = hole.End.Value;
        }

        // A value can be empty, so only the whole text shows what follows a backslash or a dollar sign.
        string text = joined.Append(_script.AsSpan(end)).ToString();
        foreach ((int position, int start) in exposed)
        {
            text = Detach(position, text, start, refuse);
        }

        if (DocumentLengths(_scanner, _script) is [_, ..] lengths
            && !lengths.SequenceEqual(DocumentLengths(new ShellScanner(text), text)))
        {
            refuse("a value in its here-document is the delimiter, and would end it", "choose another delimiter");
        }

        return text;
    }

    // In lines. A value that has a line break is never written into the script.
    private static int[] DocumentLengths(ShellScanner scanner, string script) =>
    [
        .. scanner.Parts.Where(one => one.Part is ShellPart.Document or ShellPart.QuotedDocument)
            .Select(one => script.AsSpan(one.Range).Count('\n')),
    ];

    // $'…' interprets backslashes, $$ is the process id, and a bracket opens an expansion.
    private static bool IsChangedByDollar(ReadOnlySpan<char> text, bool isQuoted) => text switch
    {
        ['$' or '(' or '{' or '[', ..] => true,
        ['\'', .. var rest] when !isQuoted => rest.IndexOfAny('\\', '\'') is >= 0 and int at && rest[at] == '\\',
        _ => false,
    };

    private static int BackslashesAtEnd(ReadOnlySpan<char> code) => code.Length - code.TrimEnd('\\').Length;

    // Null for a part that is quoted like the text around it. A command substitution splits words again.
    private static Context? ContextIn(ShellPart part) => part switch
    {
        ShellPart.Parentheses or ShellPart.Arithmetic or ShellPart.Backquotes or ShellPart.QuotedBackquotes =>
            Context.Unquoted,
        ShellPart.SingleQuotes => Context.SingleQuotes,
        ShellPart.DollarQuotes => Context.DollarQuotes,
        ShellPart.DoubleQuotes or ShellPart.Document => Context.DoubleQuotes,
        ShellPart.QuotedDocument => Context.QuotedHereDocument,
        _ => null,
    };

    [GeneratedRegex(@"\$\{\w+:([\w $]*:)?\z", RegexOptions.RightToLeft)]
    private static partial Regex BeginsSubstring();

    [GeneratedRegex(@" -(eq|ne|lt|le|gt|ge) +\S*\z", RegexOptions.RightToLeft)]
    private static partial Regex EndsInComparison();

    [GeneratedRegex(@"\G\S+ +-(eq|ne|lt|le|gt|ge) ")]
    private static partial Regex Compares();

    [GeneratedRegex(@"\\([\\$])")]
    private static partial Regex EscapeInBackquotes();

    [GeneratedRegex(@"\\.|\$(\\\n)*\$", RegexOptions.Singleline)]
    private static partial Regex CompletePair();

    // Keeps the backslash or dollar sign before a position from acting on the value, which begins at text[start].
    // A value that needs no quotes is left alone: the author may mean $NAME or $'\t'.
    private string Detach(int position, string text, int start, Action<string, string> refuse)
    {
        Context context = _contexts[position];
        if (context is Context.SingleQuotes or Context.QuotedHereDocument
            || PartAround(position, part => part == ShellPart.Comment) is not null)
        {
            return text;
        }

        (string code, int depth) = CodeBefore(position);
        string open = CompletePair().Replace(code, pair => pair.Value == "\\\n" ? "" : " ");
        bool isQuoted = context != Context.Unquoted;
        char next = start < text.Length ? text[start] : ' ';
        int written = BackslashesAtEnd(_script.AsSpan(..position));

        // The backslash gets the effect that it has before a letter: it is text between quotes, and nothing outside.
        int? change = (open.EndsWith('\\'), context) switch
        {
            (true, Context.Unquoted) when (written, next) is (1, '"') && IsEscapedInBackquotes(next, position) => null,
            (true, Context.Unquoted) => next == '\n' || ShellWords.Quote($"{next}").Length == 1 ? null : -1,
            (true, Context.DollarQuotes) => next is '\'' or '\\' ? 1 : null,
            (true, _) => next is '$' or '`' or '"' or '\\' or '\n' ? 1 : null,
            _ when written % 2 == 1 && IsEscapedInBackquotes(next, position) => 0,
            _ => null,
        };
        if ((open is [.., '$'] && context != Context.DollarQuotes && IsChangedByDollar(text.AsSpan(start), isQuoted))
            || (open is [.., '$', '\\'] && change < 0))
        {
            refuse(
                "its script has a '$' directly before a value, which Bash would then not read as text",
                "remove the '$', or write '\\$' for a dollar sign");
        }

        return change is null ? text
            : text[..(start - written)] + new string('\\', (BackslashesAtEnd(code) + change.Value) << depth)
                + text[start..];
    }

    // The backslashes, dollar signs and line breaks before a position, after each level of backquotes has removed
    // its escapes.
    private (string Code, int Depth) CodeBefore(int position)
    {
        string code = _script[_script.AsSpan(..position).TrimEnd("\\$\n").Length..position];
        int depth = BackquotesAround(position) is (_, var range)
            ? 1 + (_script.AsSpan(range.Start..position).Count("\\`") % 2) : 0;
        for (int level = 0; level < depth; level++)
        {
            code = EscapeInBackquotes().Replace(code, "$1");
        }

        return (code, depth);
    }

    private bool IsEscapedInBackquotes(char next, int position) => BackquotesAround(position) is (var part, _)
        && (next is '$' or '`' or '\\' or '\n' || (next == '"' && part == ShellPart.QuotedBackquotes));

    private (ShellPart Part, Range Range)? BackquotesAround(int position) =>
        PartAround(position, part => part is ShellPart.Backquotes or ShellPart.QuotedBackquotes);

    private (ShellPart Part, Range Range)? PartAround(int position, Func<ShellPart, bool> isWanted)
    {
        foreach ((ShellPart part, Range range) in _scanner.Parts)
        {
            if (range.Start.Value <= position && position < range.End.Value && isWanted(part))
            {
                return (part, range);
            }
        }

        return null;
    }
}
