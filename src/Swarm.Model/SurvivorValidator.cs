namespace Swarm.Model;

/// <summary>Validates the inputs that an activity can run without.</summary>
internal static class SurvivorValidator
{
    internal static void Run(ActivitySpec activity, ProblemList problems)
    {
        if (!activity.Inputs.Any(input => input.IsIfCompleted))
        {
            return;
        }

        // A join comes after all activities of its block.
        HashSet<string> required =
        [
            .. activity.Plugin == Expansion.Plugin ? [] : activity.After,
            .. activity.Inputs.Where(input => !input.IsIfCompleted).Select(input => input.Ref)
                .OfType<DataRef.Output>().Select(output => output.Activity),
        ];
        if (activity.Plugin == Expansion.Plugin && (activity.Expansion is not null || required.Count > 0))
        {
            problems.Add(
                activity.Name,
                "a generator needs its input, and a join needs either all of its results or none",
                "use IfCompleted for all results of the block, and not for what it is generated from");
            return;
        }

        DataRef? image = CommonOptions.ImageOf(activity);
        foreach (ActivityInput input in activity.Inputs.Where(input => input.IsIfCompleted))
        {
            string shown = $"'{Printable.Of(input.Ref.Redacted)}'";
            if (input.Ref is not DataRef.Output output)
            {
                problems.Add(
                    activity.Name,
                    $"it reads {shown} if that completes, but it is not the output of an activity",
                    "remove IfCompleted, or let an activity fetch it and read that one's output");
            }
            else if (required.Contains(output.Activity) || output.Activity == activity.GeneratedBy)
            {
                problems.Add(
                    activity.Name,
                    $"it can run without {shown}, but also needs '{Printable.Of(output.Activity, 60)}' to complete",
                    "use IfCompleted for all inputs from that activity, and remove it from .After(...)");
            }
            else if (RoleOf(activity, input, image) is { } role)
            {
                problems.Add(activity.Name, $"it cannot run without {shown}, which is {role}", "remove IfCompleted");
            }
        }
    }

    private static string? RoleOf(ActivitySpec activity, ActivityInput input, DataRef? image)
    {
        string text = $"{input.Ref}";
        if (input.Executable || (activity.Arguments.Count > 0 && activity.Arguments[0] == text))
        {
            return "its program";
        }

        if (input.Ref == image)
        {
            return "its image";
        }

        if (input.Name.Length > 0 && activity.StandardInput is { } stdin && RefPath.IsWithin(stdin, input.Name))
        {
            return "its standard input";
        }

        return activity.Options.FirstOrDefault(option => RefPath.IsWithin(option.Value, text)).Key is { } key
            ? $"its option '{Printable.Of(key)}'" : null;
    }
}
