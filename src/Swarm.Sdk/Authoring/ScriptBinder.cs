using System.Collections;
using System.Globalization;
using System.Text;

namespace Swarm.Sdk.Authoring;

/// <summary>Turns the script of a step into an activity: it declares the files, and quotes the values.</summary>
internal sealed class ScriptBinder(Campaign campaign)
{
    private const int ShownCode = 30;

    private readonly ScriptInputs _inputs = new(campaign);
    private readonly List<StepFile> _outputs = [];
    private readonly Dictionary<string, string> _variables = new(StringComparer.Ordinal);
    private readonly List<(string What, string Remedy)> _problems = [];
    private readonly StringBuilder _prelude = new();
    private int _lists;
    private string _before = "";

    internal Activity Add(string name, StepScript script)
    {
        // The quoting at a value depends only on the code around it.
        string?[] code = [.. script.Parts.Select(CodeOf)];
        ShellQuoting quoting = new(string.Concat(code.Select(part => part ?? "x")));
        StringBuilder text = new();
        int position = 0;
        for (int i = 0; i < code.Length; i++)
        {
            (object? value, string? format) = script.Parts[i];
            text.Append(code[i] ?? Embed([.. WordsOf(value, format)], quoting, position));
            position += code[i]?.Length ?? 1;
            _before = code[i] is { } last ? last[Math.Max(0, last.Length - ShownCode)..] : "";
        }

        Activity activity = campaign.Bash(name, $"{_prelude}{text}").Reads(_inputs.All);
        foreach ((string value, string variable) in _variables)
        {
            activity.Env(variable, value);
        }

        activity.Writes([.. _outputs.Select(file => $"./{file.Name}").Distinct()]);
        foreach (StepFile saved in _outputs.Where(file => file.ResultPath is not null))
        {
            activity.Saves($"./{saved.Name}", saved.ResultPath);
        }

        activity.Draft.Logs = [.. _outputs.Where(file => file.IsLog).Select(file => file.Name).Distinct()];
        if (activity.Draft.Logs.Count > 0)
        {
            activity.Env(StepLogs.Variable, string.Join(StepLogs.Separator, activity.Draft.Logs));
        }

        activity.Draft.Problems = [.. _problems.Concat(_inputs.Problems).Distinct()];
        return activity;
    }

    private static string? CodeOf((object? Value, string? Format) part) =>
        part.Format == StepScript.Raw && part.Value is string or null
            ? ((string?)part.Value ?? "").Replace("\r\n", "\n", StringComparison.Ordinal) : null;

    private IEnumerable<Word> WordsOf(object? value, string? format) => value switch
    {
        null => [Refuse(
            $"its script has a value that is null, after '{Printable.Of(_before.Trim())}'",
            "write {IfGiven(value)} or {IfGiven(\"--option\", value)}, which is nothing without a value")],
        string text => [new Word(text)],
        bool flag => [new Word(flag ? "true" : "false")],
        StepFile file => [new Word(Declare(file))],
        Activity activity => [Read(activity.Output)],
        Output output => [Read(output)],
        FileItem item => [Read(item.Content)],
        UserFile file => [Read(file.ToInput() with { Name = null })],
        Input input => [Read(input)],
        IFormattable number =>
            [new Word(number.ToString(format == StepScript.Raw ? null : format, CultureInfo.InvariantCulture))],
        IEnumerable items => items.Cast<object?>().SelectMany(item => WordsOf(item, format)),
        _ => [new Word(value.ToString() ?? "")],
    };

    private Word Read(Input input) => new(_inputs.Add(input), input.IsIfCompleted);

    private string Declare(StepFile file)
    {
        if (file.Name.Contains('/') || file.Name == ScriptInputs.Folder)
        {
            Refuse(
                $"its output is named '{Printable.Of(file.Name)}'",
                $"use a name without '/' and other than '{ScriptInputs.Folder}'; Result(\"S1/x\") takes a path");
        }
        else if (_outputs.Find(other => other.Name == file.Name && other.ResultPath != file.ResultPath) is not null)
        {
            Refuse($"two of its outputs are named '{Printable.Of(file.Name)}'", "give one another file name");
        }
        else
        {
            _outputs.Add(file);
        }

        return file.Name.StartsWith('-') ? $"./{file.Name}" : file.Name;
    }

    private string Embed(Word[] words, ShellQuoting quoting, int position)
    {
        bool isUnquoted = quoting.IsUnquoted(position);
        if (!words.Any(word => word.MayBeMissing))
        {
            return string.Join(' ', words.Select(word => Embed(word.Text, quoting, position)));
        }

        // The list is made on the first line, so that the script's lines keep their numbers.
        string list = $"swarm_files_{++_lists}";
        _prelude.Append(CultureInfo.InvariantCulture, $"{list}=(); for swarm_file in ")
            .AppendJoin(' ', words.Select(word => ShellWords.Quote(word.Text)))
            .Append("; do [ ! -e \"$swarm_file\" ] || ").Append(list).Append("+=(\"$swarm_file\"); done; ");
        return isUnquoted ? $"${{{list}[@]+\"${{{list}[@]}}\"}}" : Expand($"${{{list}[*]-}}", quoting, position);
    }

    private string Embed(string text, ShellQuoting quoting, int position)
    {
        string quoted = ShellWords.Quote(text);
        bool isOneLine = !text.Any(char.IsControl);
        if (quoting.IsUnquoted(position) && isOneLine)
        {
            return quoted;
        }

        if (quoted == text || text.Length == 0 || (isOneLine && quoting.Embed("", position) is null))
        {
            return text;
        }

        _variables.TryAdd(text, $"SWARM_TEXT_{_variables.Count + 1}");
        return Expand($"${{{_variables[text]}}}", quoting, position);
    }

    private string Expand(string expansion, ShellQuoting quoting, int position) =>
        quoting.Embed(expansion, position)
        ?? Refuse("a value in its quoted here-document cannot be passed as text", "unquote the delimiter").Text;

    private Word Refuse(string what, string remedy)
    {
        _problems.Add((what, remedy));
        return new Word("");
    }

    /// <summary>One word of the script, and whether it is an input that is left out if its producer fails.</summary>
    private readonly record struct Word(string Text, bool MayBeMissing = false);
}
