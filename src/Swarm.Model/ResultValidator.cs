namespace Swarm.Model;

/// <summary>Validates the steps of a campaign and the places of its results.</summary>
internal static class ResultValidator
{
    /// <summary>Checks the step and the saved outputs of one activity.</summary>
    internal static void Check(ActivitySpec activity, ProblemList problems)
    {
        if (activity.Step is { } step && Names.ProblemOf(step) is { } problem)
        {
            problems.Add(activity.Name, $"the name of its step {problem}", "use a short name in plain characters");
        }

        if (activity is { Results.Count: > 0, IsIntermediate: true })
        {
            problems.Add(
                activity.Name, "it saves intermediate outputs, which are deleted", "remove Intermediate, or save none");
        }

        foreach (SavedOutput saved in activity.Results)
        {
            if (!RefPath.IsPlain(saved.Path) && saved is not { Output: "", Path: "" })
            {
                problems.Add(
                    activity.Name,
                    $"it saves a result as '{Printable.Of(saved.Path)}'",
                    "write a path below the results folder, without '..' and a leading '/'");
            }

            if (activity.OutputPatterns.Count == 0 && !activity.Outputs.Any(
                output => saved.Output.Length == 0 || RefPath.IsWithin(saved.Output, output.BaseName)))
            {
                problems.Add(activity.Name, "it saves an output that it does not declare", "add .Writes(...)");
            }
        }
    }

    /// <summary>Finds declared outputs that are saved in one place, and records the owner of each place.</summary>
    internal static void CheckClashes(
        IEnumerable<ActivitySpec> activities, ForkingMap<string, string> owners, ProblemList problems)
    {
        ILookup<string, ActivitySpec>? byName = null;
        foreach (ActivitySpec activity in activities.Where(one => one.Results.Count > 0))
        {
            foreach (string path in PlacesOf(activity).Where(path => !owners.TryAdd(path, activity.Name)))
            {
                // A clash between two generators may be found only by the ledger, whose text must replay unchanged.
                bool isOneStep = activity.Step is not null
                    && (byName ??= activities.ToLookup(one => one.Name))[owners[path]!].Any(
                        other => other.Name != activity.Name && other.Step == activity.Step
                            && other.GeneratedBy == activity.GeneratedBy);
                problems.Add(
                    activity.Name,
                    $"it saves a result as '{Printable.Of(path)}', and so does '{Printable.Of(owners[path]!, 60)}'",
                    isOneStep ? ResultAdvice.ForClash(activity)
                        : "give each a place of its own, such as a folder for each sample");
            }
        }
    }

    private static IEnumerable<string> PlacesOf(ActivitySpec activity) => activity.Results.Distinct().SelectMany(
        saved => saved.Output.Length > 0
            ? [saved.Path]
            : activity.Outputs.Select(output => output.BaseName)
                .Where(name => activity.Results.All(other => other.Output != name))
                .Select(name => RefPath.Join(saved.Path, name)));
}
