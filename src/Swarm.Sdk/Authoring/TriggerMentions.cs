namespace Swarm.Sdk.Authoring;

/// <summary>
/// Replaces <see cref="Trigger.File"/> and <see cref="Trigger.Files"/> in a command line by the name under which they
/// are staged. The author chose that name, so the name of a new file never enters a command.
/// </summary>
internal static class TriggerMentions
{
    private static readonly (DataRef Ref, string Text)[] s_placeholders =
        [(TriggerInputs.One, TriggerInputs.One.ToString()), (TriggerInputs.All, TriggerInputs.All.ToString())];

    /// <summary>Replaces the mentions, and adds what they mention to the inputs.</summary>
    internal static ActivitySpec Resolve(ActivitySpec spec)
    {
        foreach ((DataRef placeholder, string text) in s_placeholders)
        {
            if (!spec.Arguments.Concat(spec.Environment.Values)
                .Any(word => word.Contains(text, StringComparison.Ordinal)))
            {
                continue;
            }

            ActivityInput? declared = spec.Inputs.FirstOrDefault(input => input.Ref == placeholder);
            ActivityInput input = declared ?? ActivityInput.Of(placeholder);
            string Replace(string word) => word.Replace(text, input.Name, StringComparison.Ordinal);
            spec = spec with
            {
                Arguments = [.. spec.Arguments.Select(Replace)],
                Environment = spec.Environment.ToDictionary(pair => pair.Key, pair => Replace(pair.Value)),
                Inputs = declared is null ? [.. spec.Inputs, input] : spec.Inputs,
            };
        }

        // A transfer takes a folder by its contents, and recognizes the files of this one by its default name.
        return spec.Plugin != "transfer" ? spec : spec with
        {
            Inputs =
            [
                .. spec.Inputs.Select(
                    input => input.Ref == TriggerInputs.All ? input with { Name = input.Ref.BaseName } : input),
            ],
        };
    }
}
