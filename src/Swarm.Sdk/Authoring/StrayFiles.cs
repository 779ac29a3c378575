namespace Swarm.Sdk.Authoring;

/// <summary>Finds files that were turned into text outside a step's script, where nothing declares them.</summary>
internal static class StrayFiles
{
    /// <summary>The problem of an activity whose command has such a file, if any.</summary>
    internal static IEnumerable<(string What, string Remedy)> In(ActivitySpec spec)
    {
        bool isScript = spec.Options.ContainsKey(Campaign.ShellOption);
        foreach (string word in spec.Arguments.Concat(spec.Environment.Values))
        {
            // An agent replaces an argument that is one of the inputs.
            if (word.Contains(StepFile.Marker, StringComparison.Ordinal)
                || (word.Contains($"{UserFiles.Folder}/", StringComparison.Ordinal)
                    && (isScript || !spec.Inputs.Any(input => IsAtEnd(input, word)))))
            {
                return
                [
                    ("its command has a file of a parameter, a sheet, Out, Result or Log as plain text",
                    "put the file directly into one interpolated string: campaign.Step(...).Bash($\"tool {file}\"); "
                        + "in a step's Run or Python, make it an argument of its own"),
                ];
            }
        }

        return [];
    }

    private static bool IsAtEnd(ActivityInput input, string word) =>
        input.Ref.ToString() is var text && (word == text || word.EndsWith($"={text}", StringComparison.Ordinal));
}
