using System.Text;

namespace Swarm.Sdk.Authoring;

/// <summary>Joins the code and the values of a step's script, so that Bash reads each value as its words.</summary>
internal sealed class ScriptText
{
    /// <summary>The most that Linux passes to one program, whatever its limits are.</summary>
    internal const int MaxCommandBytes = 6 << 20;

    // The script is one argument of Bash.
    private const int MaxScriptBytes = (128 << 10) - 1;

    // Arguments and variables share a quarter of the stack limit, which is usually 8 MiB.
    private const int UsualCommandBytes = 1 << 20;
    private const string RaiseStackLimit =
        "[ $(ulimit -s) = unlimited ] || [ $(ulimit -s) -ge 24576 ] || ulimit -Ss 24576 2>/dev/null || :\n";

    private readonly StringBuilder _prelude = new();
    private readonly StringBuilder? _listCode;
    private readonly ShellQuoting _quoting;
    private readonly string _outline;
    private int _position;
    private int _lists;

    private ScriptText(string?[] code, ScriptWord[][] values, bool hasListFile)
    {
        // The quoting at a value depends only on the code around it.
        _outline = string.Concat(code.Select(part => part ?? "x"));
        _quoting = new ShellQuoting(_outline);
        _listCode = hasListFile ? new() : null;
        List<(Range Hole, string Text)> embedded = [];
        for (int i = 0; i < code.Length; i++)
        {
            if (code[i] is null)
            {
                embedded.Add((_position..(_position + 1), Embed(values[i])));
            }

            _position += code[i]?.Length ?? 1;
        }

        string text = _quoting.Fill(embedded, (what, remedy) => Problems.Add((what, remedy)));
        if (_listCode is { Length: > 0 })
        {
            string lists = (values.Sum(BytesOf) > UsualCommandBytes ? RaiseStackLimit : "") + _listCode;
            ListFile = GeneratedFiles.Write("lists", append => append(Encoding.UTF8.GetBytes(lists)));
            _prelude.Insert(0, $". ./{ListFile}; ");
        }

        // Lists are made on the first line, so that the script's lines keep their numbers.
        Text = $"{_prelude}{text}";
    }

    /// <summary>The script.</summary>
    internal string Text { get; }

    /// <summary>The bundled file that defines its lists; null if they are in the script.</summary>
    internal string? ListFile { get; }

    /// <summary>The values that it takes from the environment, each with its variable.</summary>
    internal Dictionary<string, string> Variables { get; } = new(StringComparer.Ordinal);

    /// <summary>Why values cannot be passed as text, each with its remedy.</summary>
    internal List<(string What, string Remedy)> Problems { get; } = [];

    /// <summary>Writes a script. If it is too long, its lists move to a file.</summary>
    /// <param name="code">The code of each part; null for a value.</param>
    /// <param name="values">The words of each part that is a value.</param>
    internal static ScriptText Of(string?[] code, ScriptWord[][] values)
    {
        ScriptText inline = new(code, values, hasListFile: false);
        return Campaign.StrictMode.Length + Encoding.UTF8.GetByteCount(inline.Text) <= MaxScriptBytes
            ? inline : new(code, values, hasListFile: true);
    }

    /// <summary>The size of words as arguments, each with its terminator and its pointer.</summary>
    internal static long BytesOf(ScriptWord[] words) =>
        words.Sum(word => Encoding.UTF8.GetByteCount(word.Text) + 1L + sizeof(long));

    // Items and mentions are replaced later, and a NUL is refused later, in the script only.
    private static bool IsFinal(ScriptWord word) => !Placeholders.Any.IsMatch(word.Text) && !word.Text.Contains('\0')
        && !word.Text.Contains("activity://", StringComparison.Ordinal);

    private static bool ChangesInBackquotes(string text) => text.Contains('`') || text.EndsWith('\\')
        || text.Contains(@"\\", StringComparison.Ordinal) || text.Contains(@"\$", StringComparison.Ordinal);

    private static void Define(StringBuilder code, string list, ScriptWord[] words)
    {
        code.Append(list).Append("=(); ");
        for (int start = 0, end; start < words.Length; start = end)
        {
            bool mayBeMissing = words[start].MayBeMissing;
            end = Array.FindIndex(words, start, word => word.MayBeMissing != mayBeMissing);
            end = end < 0 ? words.Length : end;
            string run = string.Join(' ', words[start..end].Select(one => one.Literal ?? ShellWords.Quote(one.Text)));
            code.Append(mayBeMissing
                ? $"for swarm_file in {run}; do [ ! -e \"$swarm_file\" ] || {list}+=(\"$swarm_file\"); done; "
                : $"{list}+=({run}); ");

            // Bash recurses for each command of a line.
            code.Append(code.Length > MaxScriptBytes ? "\n" : "");
        }
    }

    private string Embed(ScriptWord[] words)
    {
        StringBuilder? file = words.Length > 1 && _listCode is not null && words.All(IsFinal) ? _listCode : null;
        if (file is null && !words.Any(word => word.MayBeMissing || word.Literal is not null))
        {
            // In "echo 2>f" the number would be a file descriptor.
            bool isDescriptor = _quoting.IsUnquoted(_position) && _outline.AsSpan(_position + 1) is ['<' or '>', ..]
                && words is [.., { Text: [_, ..] last }] && last.All(char.IsAsciiDigit);
            return string.Join(' ', words.Select(word => Embed(word.Text))) + (isDescriptor ? " " : "");
        }

        string list = $"swarm_files_{++_lists}";
        Define(file ?? _prelude, list, words);
        if (_quoting.IsUnquoted(_position))
        {
            return $"${{{list}[@]+\"${{{list}[@]}}\"}}";
        }

        // The words are joined before the script can change IFS.
        string joined = $"${{{list}[*]-}}";
        file?.Append(list).Append("=(\"").Append(joined).Append("\")\n");
        return Expand(joined);
    }

    private string Embed(string text)
    {
        string quoted = ShellWords.Quote(text);
        bool isOneLine = !text.Any(char.IsControl);
        if (text.AsSpan().ContainsAny('$', '`') && _quoting.IsInArithmetic(_position))
        {
            Problems.Add(("Bash would run a part of a value in its arithmetic expression", "pass a number"));
        }

        // Between backquotes, single quotes do not protect these. An apostrophe is quoted with a backslash.
        bool isProtected = !text.AsSpan().ContainsAny("`\\'") || !_outline.AsSpan(0, _position).Contains('`');
        if (_quoting.IsUnquoted(_position) && isOneLine && isProtected)
        {
            return quoted;
        }

        bool isVerbatim = isOneLine && _quoting.Embed("", _position) is null
            && !(ChangesInBackquotes(text) && _quoting.IsInBackquotes(_position));
        if (quoted == text || text.Length == 0 || isVerbatim)
        {
            return text;
        }

        Variables.TryAdd(text, $"SWARM_TEXT_{Variables.Count + 1}");
        return Expand($"${{{Variables[text]}}}");
    }

    private string Expand(string expansion)
    {
        string? embedded = _quoting.Embed(expansion, _position);
        if (embedded is null)
        {
            Problems.Add(("a value in its quoted here-document cannot be passed as text", "unquote the delimiter"));
        }

        return embedded ?? "";
    }
}
