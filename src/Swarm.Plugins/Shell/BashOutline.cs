using System.Text.RegularExpressions;

namespace Swarm.Plugins.Shell;

/// <summary>
/// Finds the top level of a Bash script. Its outline is a text of the same length in which quoted, escaped and
/// parenthesized text is <see cref="Hidden"/>, and comments, here-documents and continued line ends are spaces.
/// </summary>
internal sealed partial class BashOutline
{
    /// <summary>Stands for a character that is not syntax of the top level.</summary>
    internal const char Hidden = '\0';

    private const int MaxDepth = 32;

    private readonly string _script;
    private readonly char[] _outline;
    private readonly Queue<Match> _documents = [];
    private int _at;
    private bool _isUnsure;

    private BashOutline(string script) => (_script, _outline) = (script, script.ToCharArray());

    private char Next => _at < _script.Length ? _script[_at] : '\n';

    /// <summary>The outline; null if the script uses syntax that only Bash itself can parse reliably.</summary>
    internal static string? Of(string script)
    {
        BashOutline outline = new(script);
        outline.ReadCommands(0);
        return outline._isUnsure || outline._documents.Count > 0 ? null
            : Continuation().Replace(new string(outline._outline), end => new string(' ', end.Length));
    }

    // Reads to the end of the script or, within parentheses, to the closing one.
    private void ReadCommands(int depth)
    {
        while (_at < _script.Length && !_isUnsure)
        {
            int start = _at;
            char character = _script[_at++];
            bool beginsWord = start == 0 || _outline[start - 1] is ' ' or '\t' or '\n' or ';' or '&' or '|' or '(';
            switch (character)
            {
                case ')' when depth > 0:
                    return;
                case '\\' when Next == '\n':
                    _at++;
                    _isUnsure |= !beginsWord && Next == '#';
                    Fill(start, ' ');
                    break;
                case '#' when beginsWord:
                    _at = EndOfLine();
                    Fill(start, ' ');
                    break;
                case '<' when Next == '<':
                    ReadRedirection(start);
                    break;
                case '<' or '>' when Next == '(':
                    // A process substitution is an argument, not a redirection.
                    SkipNested(_script[_at++], depth + 1);
                    Fill(start, Hidden);
                    break;
                case '\n':
                    SkipDocuments(depth);
                    break;
                case 'c' when depth > 0 && beginsWord && _script.AsSpan(start).StartsWith("case "):
                    // Its patterns end with a parenthesis that nothing opened.
                    _isUnsure = true;
                    break;
                case '\\' or '\'' or '"' or '`' or '(':
                case '$' when Next is '{' or '\'':
                    SkipNested(character, depth + 1);
                    Fill(start, Hidden);
                    break;
            }
        }

        _isUnsure |= depth > 0;
    }

    private void SkipNested(char opener, int depth)
    {
        _isUnsure |= depth > MaxDepth;
        switch (opener)
        {
            case '\\':
                _at++;
                break;
            case '(':
                ReadCommands(depth);
                break;
            case '$':
                bool isBraced = _script[_at++] == '{';
                SkipTo(isBraced ? '}' : '\'', hasEscapes: true, depth);
                break;
            default:
                SkipTo(opener, hasEscapes: opener != '\'', depth);
                break;
        }
    }

    private void SkipTo(char closer, bool hasEscapes, int depth)
    {
        while (_at < _script.Length && !_isUnsure)
        {
            char character = _script[_at++];
            if (character == closer)
            {
                return;
            }

            bool expands = closer is '"' or '}';

            // Whether it quotes within ${…} depends on the operator and on the quotes around it.
            _isUnsure |= closer == '}' && character == '\'';
            if (expands && character == '$' && Next == '(')
            {
                SkipNested(_script[_at++], depth + 1);
            }
            else if ((hasEscapes && character == '\\')
                || (expands && (character is '`' or '"' || (character == '$' && Next == '{'))))
            {
                SkipNested(character, depth + 1);
            }
        }

        _isUnsure = true;
    }

    private void ReadRedirection(int start)
    {
        if (_script.AsSpan(start).StartsWith("<<<"))
        {
            _at = start + 3;
            return;
        }

        Match document = DocumentStart().Match(_script, start);
        _isUnsure |= !document.Success;
        _documents.Enqueue(document);
        _at = start + Math.Max(2, document.Length);
        Fill(start + 2, Hidden);
    }

    private void SkipDocuments(int depth)
    {
        int start = _at;
        _isUnsure |= depth > 0 && _documents.Count > 0;
        while (!_isUnsure && _documents.TryPeek(out Match? document) && _at < _script.Length)
        {
            int end = EndOfLine();
            string line = _script[_at..end];
            bool isContinued = _script[_at - 2] == '\\';
            _at = end + 1;
            if ((document.Groups["tabs"].Success ? line.TrimStart('\t') : line) == document.Groups["end"].Value)
            {
                _isUnsure |= isContinued;
                _documents.Dequeue();
            }
        }

        // The document belongs to the line that announced it.
        if (_at > start)
        {
            _at--;
            Fill(start - 1, ' ');
        }
    }

    private int EndOfLine() => _script.IndexOf('\n', _at) is >= 0 and int end ? end : _script.Length;

    private void Fill(int start, char filler) =>
        _outline.AsSpan(start, Math.Min(_at, _outline.Length) - start).Fill(filler);

    [GeneratedRegex("""\G<<(?<tabs>-)?[ \t]*(?:'(?<end>\w+)'|"(?<end>\w+)"|\\?(?<end>\w+))(?=[\s;|&<>])""")]
    private static partial Regex DocumentStart();

    [GeneratedRegex(@"(?<=\||&&|\|&)\s+")]
    private static partial Regex Continuation();
}
