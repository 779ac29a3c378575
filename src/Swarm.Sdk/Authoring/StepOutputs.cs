namespace Swarm.Sdk.Authoring;

/// <summary>Declares each <see cref="StepFile"/> of an activity as an output, a result or a log.</summary>
internal static class StepOutputs
{
    /// <summary>Declares one, unless it is declared already or its name is wrong.</summary>
    internal static void Declare(Activity activity, StepFile file)
    {
        ActivityDraft draft = activity.Draft;
        StepFile? namesake = (draft.StepFiles ??= new(StringComparer.Ordinal)).GetValueOrDefault(file.Name);
        if (ProblemOf(file, namesake) is { } problem)
        {
            draft.Problems = [.. draft.Problems.Append(problem).Distinct()];
            return;
        }

        if (draft.StepFiles.TryAdd(file.Name, file))
        {
            activity.Writes($"./{file.Name}");
            if (file.ResultPath is { } path)
            {
                activity.Saves($"./{file.Name}", path);
            }
        }

        if (file.IsLog && !draft.Logs.Contains(file.Name))
        {
            draft.Logs = [.. draft.Logs, file.Name];
            activity.Env(StepLogs.Variable, string.Join(StepLogs.Separator, draft.Logs));
        }
    }

    private static (string What, string Remedy)? ProblemOf(StepFile file, StepFile? namesake)
    {
        if (file.Name.Contains('/') || file.Name == ScriptInputs.Folder)
        {
            return (
                $"its output is named '{Printable.Of(file.Name)}'",
                $"use a name without '/' and other than '{ScriptInputs.Folder}'; Result(\"S1/x\") takes a path");
        }

        return namesake is not null && namesake.ResultPath != file.ResultPath
            ? ($"two of its outputs are named '{Printable.Of(file.Name)}'", "give one another file name") : null;
    }
}
