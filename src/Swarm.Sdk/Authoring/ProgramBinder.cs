namespace Swarm.Sdk.Authoring;

/// <summary>Turns a program and its values into the activity of a step. Each value is one argument.</summary>
internal sealed class ProgramBinder(Campaign campaign)
{
    /// <summary>Adds the activity.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="plugin">The plugin that runs it.</param>
    /// <param name="arguments">The program, if the plugin takes one, and the values. Null is one value.</param>
    internal Activity Add(string name, string plugin, object?[]? arguments)
    {
        // A sequence is enumerated once, because that may add activities.
        object?[] items = [.. StepValues.ItemsOf(arguments)];
        if (items is [Input { Name: null } file, ..] && Campaign.Read(file) is not DataRef.Output)
        {
            items[0] = file.As(FileGroups.NameOf(file));
        }

        StepValues values = new(campaign, items);
        ScriptWord[] words = new ScriptWord[items.Length];
        for (int i = 0; i < items.Length; i++)
        {
            words[i] = items[i] is { } item ? values.WordOf(item) : RefuseNull(values, words.AsSpan(0, i));
        }

        Input[] inputs = values.Inputs.All;
        PathPlaceholders replaced = new(inputs);
        string[] command = [.. words.Select((word, i) => ArgumentOf(items[i], word, i == 0, values, replaced))];
        Activity activity = campaign.Add(new ActivityDraft(name, plugin) { Arguments = command });
        string? programPath = items is [Input, ..] ? words[0].Text : null;
        activity.Draft.Inputs.AddRange(inputs.Select(input => new InputDraft(input, input.Name == programPath)));
        return values.Complete(activity);
    }

    private static ScriptWord RefuseNull(StepValues values, ReadOnlySpan<ScriptWord> before) => before is [.., var last]
        ? values.Refuse(
            $"its argument after '{Printable.Of(last.Text, 60)}' is null",
            "write IfGiven(value) or IfGiven(\"--option\", value), which is nothing without a value")
        : values.Refuse("its program is null", "name a program");

    private static string ArgumentOf(
        object? item, ScriptWord word, bool isProgram, StepValues values, PathPlaceholders replaced)
    {
        // An agent removes a reference to a missing output, and replaces any other by its path.
        if (word.MayBeMissing && values.Inputs.OutputAt(word.Text) is { } output)
        {
            return OutputMentions.TextOf(output) + (output.Path.Length == 0 ? "/" : "");
        }

        // A program without a folder would be looked up on PATH.
        string text = item is Input or StepFile && (isProgram || word.Text.StartsWith('-') || replaced.Has(word.Text))
            ? $"./{word.Text}" : word.Text;
        if (item is not StepFolder && (word.Literal is not null || replaced.Has(text)))
        {
            values.Refuse(
                $"its argument '{Printable.Of(DataRef.Redact(text), 100)}' looks like a reference, and would not "
                    + "reach the program as text",
                "write the step with Bash, which passes any value unchanged; for a folder of the step, pass "
                    + "StepFile.AgentDir, WorkingDir or OutputDir");
            return "?";
        }

        return text;
    }
}
