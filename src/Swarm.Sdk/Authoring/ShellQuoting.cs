using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>Finds out how each position of a POSIX shell script is quoted.</summary>
internal sealed partial class ShellQuoting
{
    private static readonly string[] s_shells = ["sh", "bash", "dash", "ash", "ksh", "mksh", "zsh"];

    private readonly string _script;
    private readonly Context[] _contexts;
    private readonly Stack<(Context Context, char End)> _open = new();
    private readonly List<Match> _hereDocuments = [];
    private int _at;

    internal ShellQuoting(string script)
        : this(script, Context.Unquoted)
    {
    }

    private ShellQuoting(string script, Context outermost)
    {
        _script = script;
        _contexts = new Context[script.Length];
        _open.Push((outermost, '\0'));
        while (_at < script.Length)
        {
            Step();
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

    [GeneratedRegex(
        """\G<<(?<tabs>-)?[ \t]*(?:(?<quote>['"])(?<end>[^'"\n]+)\k<quote>|(?<quote>\\)?(?<end>[A-Za-z_][\w.-]*))""")]
    private static partial Regex HereDocument();

    private void Step()
    {
        (Context context, char end) = _open.Peek();
        char c = _script[_at];
        if (c == '\\' && context != Context.SingleQuotes)
        {
            Take(2, context);
        }
        else if (c == end && _open.Count > 1)
        {
            Take(1, _open.Pop().Context);
        }
        else if (context is Context.SingleQuotes or Context.DollarQuotes)
        {
            Take(1, context);
        }
        else if (Begins("$(") || c == '`')
        {
            Open(c == '`' ? 1 : 2, Context.Unquoted, c == '`' ? '`' : ')');
        }
        else if (context == Context.Unquoted)
        {
            StepUnquoted(c);
        }
        else
        {
            Take(1, context);
        }
    }

    private void StepUnquoted(char c)
    {
        switch (c)
        {
            case '\'':
                Open(1, Context.SingleQuotes, '\'');
                break;
            case '$' when Begins("$'"):
                Open(2, Context.DollarQuotes, '\'');
                break;
            case '"':
                Open(1, Context.DoubleQuotes, '"');
                break;
            case '(':
                Open(1, Context.Unquoted, ')');
                break;
            case '#' when _at == 0 || " \t\n;&|(".Contains(_script[_at - 1]):
                Take(RestOfLine().Length, Context.Unquoted);
                break;
            case '<' when Begins("<<<"):
                Take(3, Context.Unquoted);
                break;
            case '<' when HereDocument().Match(_script, _at) is { Success: true } document:
                _hereDocuments.Add(document);
                Take(document.Length, Context.Unquoted);
                break;
            case '\n':
                Take(1, Context.Unquoted);
                _hereDocuments.ForEach(TakeHereDocument);
                _hereDocuments.Clear();
                break;
            default:
                Take(1, Context.Unquoted);
                break;
        }
    }

    private void TakeHereDocument(Match document)
    {
        Context context = document.Groups["quote"].Success ? Context.QuotedHereDocument : Context.DoubleQuotes;
        string? line = null;
        int start = _at;
        while (_at < _script.Length && line != document.Groups["end"].Value)
        {
            line = RestOfLine();
            Take(line.Length + 1, context);
            line = document.Groups["tabs"].Success ? line.TrimStart('\t') : line;
        }

        // A command substitution in it splits words again.
        if (context == Context.DoubleQuotes)
        {
            new ShellQuoting(_script[start.._at], context)._contexts.CopyTo(_contexts, start);
        }
    }

    private string RestOfLine() => _script.IndexOf('\n', _at) is var end and >= 0 ? _script[_at..end] : _script[_at..];

    private bool Begins(string text) => _script.AsSpan(_at).StartsWith(text, StringComparison.Ordinal);

    private void Open(int length, Context context, char end)
    {
        Take(length, context);
        _open.Push((context, end));
    }

    private void Take(int length, Context context)
    {
        Span<Context> taken = _contexts.AsSpan(_at, Math.Min(length, _script.Length - _at));
        taken.Fill(context);
        _at += taken.Length;
    }
}
