namespace Swarm.Sdk.Authoring;

/// <summary>Applies <c>--rerun</c> and <c>--until</c>. Each names a step, or else an activity.</summary>
internal sealed class StepSelection(List<CampaignProblem> problems, List<string> warnings)
{
    private const int MaxNamed = 20;

    /// <summary>The activities up to those of the last steps, with the steps to rerun forced.</summary>
    internal ActivitySpec[] Apply(ActivitySpec[] activities, IReadOnlyList<string> until, IReadOnlyList<string> rerun)
    {
        if (until.Count + rerun.Count == 0 || !AreKnown(activities, [.. until, .. rerun]))
        {
            return activities;
        }

        activities = until.Count == 0 ? activities : UpTo(activities, until);
        foreach (string step in rerun.Where(step => !activities.Any(one => Contains(one, [step]))))
        {
            problems.Add(new CampaignProblem(
                null, $"'{Printable.Of(step, 60)}' comes after the step of --until", "leave out one of the options"));
        }

        return [.. activities.Select(activity => Force(activity, rerun, all: false))];
    }

    /// <summary>The same for a part of an open campaign, whose later steps are not known.</summary>
    /// <param name="activities">The part.</param>
    /// <param name="until">The names of <c>--until</c>.</param>
    /// <param name="rerun">The names of <c>--rerun</c>.</param>
    /// <param name="matched">Receives those that name a step of this part.</param>
    internal ActivitySpec[] ApplyToPart(
        ActivitySpec[] activities, IReadOnlyList<string> until, IReadOnlyList<string> rerun, HashSet<string> matched)
    {
        if (until.Count > 0)
        {
            problems.Add(new CampaignProblem(
                null, "--until cannot leave out steps that the program awaits", "end its loop by a parameter"));
        }

        matched.UnionWith(rerun.Where(step => activities.Any(one => Contains(one, [step]))));
        return rerun.Count == 0 ? activities : [.. activities.Select(activity => Force(activity, rerun, all: false))];
    }

    private static bool Is(ActivitySpec activity, IReadOnlyList<string> names) =>
        names.Contains(activity.Name) || (activity.Step is { } step && names.Contains(step));

    private static bool Contains(ActivitySpec activity, IReadOnlyList<string> names) =>
        activity.WithBodies().Any(one => Is(one, names));

    // The name of a block means all its activities.
    private static ActivitySpec Force(ActivitySpec activity, IReadOnlyList<string> names, bool all)
    {
        if (activity.Expansion is not { } block)
        {
            return (all || Is(activity, names)) && activity.Plugin != Expansion.Plugin
                ? activity with { IsForced = true } : activity;
        }

        all |= names.Contains(block.Join) || Is(activity, names);
        return activity with { Expansion = block with { Body = In(block.Body), Otherwise = In(block.Otherwise) } };

        SubCampaign? In(SubCampaign? body) =>
            body is null ? null : body with { Activities = [.. body.Activities.Select(one => Force(one, names, all))] };
    }

    private bool AreKnown(ActivitySpec[] activities, string[] names)
    {
        string[] unknown = [.. names.Distinct().Where(name => !activities.Any(one => Contains(one, [name])))];
        string[] steps = unknown.Length == 0 ? []
            : [.. activities.SelectMany(one => one.WithBodies()).Where(one => one.Expansion is null)
                .Select(one => one.Step ?? one.Name).Distinct()];
        problems.AddRange(unknown.Select(name => new CampaignProblem(
            null,
            $"there is no step '{Printable.Of(name, 60)}'",
            EditDistance.Nearest(name, steps) is { } meant
                ? $"did you mean '{Printable.Of(meant, 60)}'?"
                : $"the steps are {Printable.Of(string.Join(", ", steps.Take(MaxNamed)), 600)}")));
        return unknown.Length == 0;
    }

    private ActivitySpec[] UpTo(ActivitySpec[] activities, IReadOnlyList<string> last)
    {
        ILookup<string, ActivitySpec> byName = activities.ToLookup(one => one.Name, StringComparer.Ordinal);
        HashSet<string> kept = [];
        Stack<string> open = new(activities.Where(one => Contains(one, last)).Select(one => one.Name));
        while (open.TryPop(out string? name))
        {
            foreach (ActivitySpec activity in kept.Add(name) ? byName[name] : [])
            {
                foreach (string other in activity.Dependencies().Append(activity.Expansion?.Join ?? name))
                {
                    open.Push(other);
                }
            }
        }

        warnings.AddRange(activities.Where(one => HasLaterStep(one, last)).Select(
            one => $"--until names a step of the block '{Printable.Of(one.Expansion!.Join, 60)}', which runs whole"));
        return
        [
            .. activities.Where(one => kept.Contains(one.Name)
                || (one.Hook is { } hook
                    && one.Dependencies().Append(hook.Target).OfType<string>().All(kept.Contains))),
        ];
    }

    private static bool HasLaterStep(ActivitySpec generator, IReadOnlyList<string> last) =>
        generator.Expansion is not null && !Is(generator, last) && Contains(generator, last)
        && !Is(generator.WithBodies().Last(), last);
}
