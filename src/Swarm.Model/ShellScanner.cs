using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>Finds the quotes, substitutions, comments and here-documents of a POSIX shell script.</summary>
/// <remarks>It does not recurse, because agents scan the scripts of any user.</remarks>
internal sealed partial class ShellScanner
{
    private readonly string _script;
    private readonly List<(ShellPart Part, Range Range)> _parts = [];
    private readonly Stack<Frame> _open = [];
    private readonly Queue<Match> _documents = [];
    private ShellPart _outermost;
    private int _at;
    private int _end;
    private int _wordStart;
    private bool _isUnsure;

    internal ShellScanner(string script)
    {
        _script = script;
        Scan(ShellPart.Parentheses, 0, script.Length);
        IsCertain = !_isUnsure;

        // A shell finds the end of these before it reads what is in them. The list grows meanwhile.
        for (int i = 0; i < _parts.Count; i++)
        {
            if (_parts[i] is (ShellPart.Backquotes or ShellPart.QuotedBackquotes or ShellPart.Document, var range))
            {
                Scan(_parts[i].Part, range.Start.Value + 1, range.End.Value);
            }
        }
    }

    /// <summary>The parts that were found. Each comes after those that contain it.</summary>
    internal IReadOnlyList<(ShellPart Part, Range Range)> Parts => _parts;

    /// <summary>False if the top level is incomplete, or has syntax that only a shell can parse reliably.</summary>
    internal bool IsCertain { get; }

    private ReadOnlySpan<char> Rest => _script.AsSpan(_at.._end);

    /// <summary>The script with some parts overwritten, including all that they contain.</summary>
    /// <param name="fillerOf">Gives the character for a kind of part; null to leave such parts.</param>
    internal string Mask(Func<ShellPart, char?> fillerOf)
    {
        char[] masked = _script.ToCharArray();
        foreach ((ShellPart part, Range range) in Parts.Reverse())
        {
            if (fillerOf(part) is { } filler)
            {
                masked.AsSpan(range).Fill(filler);
            }
        }

        return new string(masked);
    }

    private void Scan(ShellPart outermost, int start, int end)
    {
        (_outermost, _at, _end, _wordStart) = (outermost, start, end, start);
        _documents.Clear();
        _open.Clear();
        _open.Push(new Frame(outermost, Closer: null, IsQuoted: outermost == ShellPart.Document));
        while (_at < _end)
        {
            Step(_open.Peek());
        }

        _isUnsure |= _open.Count > 1 || _documents.Count > 0;
    }

    private void Step(Frame frame)
    {
        switch (Rest)
        {
            case ['\\', '\n', ..] or ['\\'] when frame.HasCommands:
                _isUnsure |= _at != _wordStart && Rest is [_, _, '#', ..];
                _wordStart += _at == _wordStart ? 2 : 0;
                Take(ShellPart.Continuation, 2);
                break;
            case ['\\', '"', ..] when _outermost == ShellPart.QuotedBackquotes:
                _at++;
                break;
            case ['\\', ..]:
                Take(ShellPart.Escape, 2);
                break;
            case [var first, ..] when first == frame.Closer:
                int index = _open.Pop().Index;
                _parts[index] = (frame.Part, _parts[index].Range.Start..++_at);
                break;
            case ['`', ..]:
                // Bash does not count the inner quotes of "${x:-"…"}" here.
                bool isQuoted = frame.Part == ShellPart.DoubleQuotes && !_open.ElementAt(1).IsQuoted;
                TakeQuoted(isQuoted ? ShellPart.QuotedBackquotes : ShellPart.Backquotes, 1, '`');
                break;
            case ['$', '$', ..]:
                _at += 2;
                break;
            case ['$', '{', ..]:
                Open(new Frame(ShellPart.Parameter, '}', frame.IsQuoted), 2);
                break;
            case ['$', '(', .. var inner]:
                _at++;
                OpenParentheses(1, isArithmetic: inner is ['(', ..]);
                break;
            case ['"', ..] when frame.Part != ShellPart.Document:
                Open(new Frame(ShellPart.DoubleQuotes, '"', IsQuoted: true), 1);
                break;
            case ['\'', ..] or ['$', '\'', ..]:
                StepSingleQuote(frame);
                break;
            case [_, ..] when frame.HasCommands:
                StepCommands(frame);
                break;
            default:
                _at++;
                break;
        }
    }

    private void StepSingleQuote(Frame frame)
    {
        // Whether it quotes within ${…} depends on the operator and on the shell.
        _isUnsure |= frame.Part == ShellPart.Parameter;
        if (frame.IsQuoted)
        {
            _at++;
        }
        else if (Rest[0] == '$')
        {
            TakeQuoted(ShellPart.DollarQuotes, 2, '\'');
        }
        else
        {
            TakeQuoted(ShellPart.SingleQuotes, 1, '\'');
        }
    }

    private void StepCommands(Frame frame)
    {
        switch (Rest)
        {
            case ['(', .. var inner]:
                OpenParentheses(1, isArithmetic: frame.Part == ShellPart.Arithmetic || inner is ['(', ..]);
                break;
            case ['<' or '>', '(', ..]:
                OpenParentheses(2, isArithmetic: false);
                break;
            case ['#', ..] when _at == _wordStart:
                Take(ShellPart.Comment, LineAt(_at).Length);
                break;
            case ['<', '<', '<', ..]:
                _at += 3;
                break;
            case ['<', '<', ..]:
                _at += 2;
                TakeDelimiter(frame);
                break;
            case ['\n', ..] when _documents.TryDequeue(out Match? delimiter):
                _isUnsure |= _open.Count > 1;
                TakeDocument(delimiter);
                break;
            case [' ' or '\t' or '\n' or ';' or '&' or '|', ..]:
                _wordStart = ++_at;
                break;
            case ['c', 'a', 's', 'e', ..] or ['e', 's', 'a', 'c', ..] when _open.Count > 1:
                StepNestedCase(frame);
                break;
            default:
                _at++;
                break;
        }
    }

    // Between 'case' and 'esac', a parenthesis ends a pattern and not the part around it.
    private void StepNestedCase(Frame frame)
    {
        _isUnsure |= _at == _wordStart && Rest.StartsWith("case ");
        bool isKeyword = CaseKeyword().IsMatch(_script, _at);
        if (isKeyword && Rest[0] == 'c')
        {
            _open.Push(frame with { Closer = null });
        }
        else if (isKeyword && frame.Closer is null)
        {
            _open.Pop();
        }

        _at++;
    }

    private void OpenParentheses(int length, bool isArithmetic)
    {
        Open(new Frame(isArithmetic ? ShellPart.Arithmetic : ShellPart.Parentheses, ')', IsQuoted: false), length);
        _wordStart = _at;
    }

    // Until it is closed, a part extends to the end.
    private void Open(Frame frame, int length)
    {
        _open.Push(frame with { Index = _parts.Count });
        _parts.Add((frame.Part, _at.._end));
        _at += length;
    }

    private void TakeQuoted(ShellPart part, int length, char closer)
    {
        while (length < Rest.Length && Rest[length] != closer)
        {
            length += Rest[length] == '\\' && part != ShellPart.SingleQuotes ? 2 : 1;
        }

        _isUnsure |= length >= Rest.Length;
        Take(part, length + 1);
    }

    private void TakeDelimiter(Frame frame)
    {
        bool isShift = frame.Part == ShellPart.Arithmetic;
        Match delimiter = isShift ? Match.Empty : Delimiter().Match(_script, _at, _end - _at);
        _isUnsure |= !delimiter.Groups["plain"].Success;
        if (delimiter.Success)
        {
            _documents.Enqueue(delimiter);
            Take(ShellPart.Delimiter, delimiter.Length);
        }
    }

    private void TakeDocument(Match delimiter)
    {
        string word = delimiter.Groups["word"].Value;
        string last = Quotes().Replace(word, "$1$2$3");
        bool stripsTabs = delimiter.Groups["tabs"].Success;
        int end = _at;
        bool isClosed = false;
        while (!isClosed && end < _end)
        {
            ReadOnlySpan<char> line = LineAt(end + 1);
            isClosed = (stripsTabs ? line.TrimStart('\t') : line).SequenceEqual(last);
            _isUnsure |= isClosed && _script[end - 1] == '\\';
            end += 1 + line.Length;
        }

        _isUnsure |= !isClosed;
        Take(word == last ? ShellPart.Document : ShellPart.QuotedDocument, end - _at);
    }

    private ReadOnlySpan<char> LineAt(int start)
    {
        ReadOnlySpan<char> rest = _script.AsSpan(start.._end);
        return rest.IndexOf('\n') is >= 0 and int length ? rest[..length] : rest;
    }

    private void Take(ShellPart part, int length)
    {
        int start = _at;
        _at = Math.Min(_at + length, _end);
        _parts.Add((part, start.._at));
    }

    [GeneratedRegex(
        """^(?<tabs>-)?[ \t]*(?<word>(?<plain>'\w+'|"\w+"|\\?\w+)(?=[\s;|&<>])"""
        + """|('[^'\n]*'|"[^"\n]*"|\\.|[^\s;|&<>()`'"\\])+)""")]
    private static partial Regex Delimiter();

    [GeneratedRegex("""'([^']*)'|"([^"]*)"|\\(.)""")]
    private static partial Regex Quotes();

    [GeneratedRegex(@"\G(?<=([;&|(){\n]|\b(do|then|else))[ \t]*)(case\s.*?\sin|esac)(?![^\s;&|()<>])")]
    private static partial Regex CaseKeyword();

    // A part whose end has not been reached. IsQuoted says that single quotes are text in it.
    private readonly record struct Frame(ShellPart Part, char? Closer, bool IsQuoted, int Index = -1)
    {
        internal bool HasCommands => Part is not (ShellPart.DoubleQuotes or ShellPart.Parameter or ShellPart.Document);
    }
}
