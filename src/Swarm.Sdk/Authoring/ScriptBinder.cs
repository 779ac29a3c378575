using System.Collections;

namespace Swarm.Sdk.Authoring;

/// <summary>Turns the script of a step into an activity: it declares the files, and quotes the values.</summary>
internal sealed class ScriptBinder(Campaign campaign)
{
    private const int ShownCode = 30;
    private const int MaxWarnings = 5;
    private const string TwoFiles = "with and without .Writable(), which gives two files; to read what it has changed, "
        + "write .Writable() at each mention";

    private readonly List<StepFile> _outputs = [];
    private readonly List<(string What, string Remedy)> _problems = [];

    internal Activity Add(string name, StepScript script)
    {
        // A sequence is enumerated once, because that may add activities.
        string?[] code = [.. script.Parts.Select(CodeOf)];
        object?[][] items = [.. script.Parts.Select((part, i) => code[i] is null ? ItemsOf(part.Value).ToArray() : [])];
        ScriptInputs inputs = new(campaign, items.SelectMany(part => part).OfType<Input>());
        ScriptWord[][] values =
        [
            .. items.Select((part, i) => Array.ConvertAll(
                part, item => WordOf(item, script.Parts[i].Format, inputs, code.ElementAtOrDefault(i - 1) ?? ""))),
        ];
        ScriptText text = ScriptText.Of(code, values);
        Check(name, text, values);
        if (inputs.Doubled is { } doubled
            && campaign.Root.Warnings.Count(one => one.EndsWith(TwoFiles, StringComparison.Ordinal)) < MaxWarnings)
        {
            campaign.Root.Warnings.Add($"'{Printable.Of(name, 60)}' names '{Printable.Of(doubled, 60)}' {TwoFiles}");
        }

        Activity activity = campaign.Bash(name, text.Text).Reads(inputs.All);
        if (text.ListFile is { } lists)
        {
            activity.Reads(lists);
        }

        foreach ((string value, string variable) in text.Variables)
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

        activity.Draft.Problems = [.. _problems.Concat(inputs.Problems).Distinct()];
        return activity;
    }

    private static string? CodeOf((object? Value, string? Format) part) =>
        part.Format == StepScript.Raw && part.Value is string or null
            ? ((string?)part.Value ?? "").Replace("\r\n", "\n", StringComparison.Ordinal) : null;

    private static IEnumerable<object?> ItemsOf(object? value) => value switch
    {
        Activity activity => [Input.FromOutput(activity.Output)],
        Output output => [Input.FromOutput(output)],
        FileItem item => ItemsOf(item.Content),
        UserFile file => [file.ToInput() with { Name = null }],
        IEnumerable items and not (string or IFormattable) => items.Cast<object?>().SelectMany(ItemsOf),
        _ => [value],
    };

    private ScriptWord WordOf(object? item, string? format, ScriptInputs inputs, string before) => item switch
    {
        null => Refuse(
            "its script has a value that is null, after "
                + $"'{Printable.Of(before[Math.Max(0, before.Length - ShownCode)..].Trim())}'",
            "write {IfGiven(value)} or {IfGiven(\"--option\", value)}, which is nothing without a value"),
        bool flag => new(flag ? "true" : "false"),
        StepFile file => new(Declare(file)),
        Input input => new(inputs.Add(input), input.IsIfCompleted),
        IFormattable value => new(ScriptValues.TextOf(value, format == StepScript.Raw ? null : format)),
        _ => campaign.Root.Typed.WordOf(item.ToString() ?? ""),
    };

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

    private void Check(string name, ScriptText text, ScriptWord[][] values)
    {
        if (text.HasUnwritableValue)
        {
            Refuse("a value in its quoted here-document cannot be passed as text", "unquote the delimiter");
        }

        if (values.Any(words => ScriptText.BytesOf(words) > ScriptText.MaxCommandBytes))
        {
            campaign.Root.Warnings.Add(
                $"'{Printable.Of(name, 60)}' has a list of more than {ScriptText.MaxCommandBytes >> 20} MiB, which "
                + "Linux passes to no program; use it only in a loop, or in printf '%s\\0' {list} | xargs -0 PROGRAM");
        }
    }

    private ScriptWord Refuse(string what, string remedy)
    {
        _problems.Add((what, remedy));
        return new ScriptWord("");
    }
}
