namespace Swarm.Sdk.Authoring;

/// <summary>Turns the script of a step into an activity: it declares the files, and quotes the values.</summary>
internal sealed class ScriptBinder(Campaign campaign)
{
    private const int ShownCode = 30;

    internal Activity Add(string name, StepScript script)
    {
        // A sequence is enumerated once, because that may add activities.
        string?[] code = [.. script.Parts.Select(CodeOf)];
        object?[][] items =
            [.. script.Parts.Select((part, i) => code[i] is null ? StepValues.ItemsOf(part.Value).ToArray() : [])];
        StepValues values = new(campaign, items.SelectMany(part => part));
        ScriptWord[][] words =
        [
            .. items.Select((part, i) => Array.ConvertAll(
                part, item => WordOf(item, script.Parts[i].Format, values, code.ElementAtOrDefault(i - 1) ?? ""))),
        ];
        ScriptText text = ScriptText.Of(code, words);
        Check(name, text, words, values);
        Activity activity = campaign.Add(new ActivityDraft(name, "shell")
        {
            Arguments = [Campaign.StrictMode + text.Text],
            Options = { [Campaign.ShellOption] = "/bin/bash" },
        }).Reads(values.Inputs.All);
        if (text.ListFile is { } lists)
        {
            activity.Reads(lists);
        }

        foreach ((string value, string variable) in text.Variables)
        {
            activity.Env(variable, value);
        }

        return values.Complete(activity);
    }

    private static string? CodeOf((object? Value, string? Format) part) =>
        part.Format == StepScript.Raw && part.Value is string or null
            ? ((string?)part.Value ?? "").Replace("\r\n", "\n", StringComparison.Ordinal) : null;

    private static ScriptWord WordOf(object? item, string? format, StepValues values, string before) => item is null
        ? values.Refuse(
            "its script has a value that is null, after "
                + $"'{Printable.Of(before[Math.Max(0, before.Length - ShownCode)..].Trim())}'",
            "write {IfGiven(value)} or {IfGiven(\"--option\", value)}, which is nothing without a value")
        : values.WordOf(item, format == StepScript.Raw ? null : format);

    private void Check(string name, ScriptText text, ScriptWord[][] words, StepValues values)
    {
        foreach ((string what, string remedy) in text.Problems)
        {
            values.Refuse(what, remedy);
        }

        if (words.Any(list => ScriptText.BytesOf(list) > ScriptText.MaxCommandBytes))
        {
            campaign.Root.Warnings.Add(
                $"'{Printable.Of(name, 60)}' has a list of more than {ScriptText.MaxCommandBytes >> 20} MiB, which "
                + "Linux passes to no program; use it only in a loop, or in printf '%s\\0' {list} | xargs -0 PROGRAM");
        }
    }
}
