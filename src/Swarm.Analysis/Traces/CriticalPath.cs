namespace Swarm.Analysis.Traces;

/// <summary>The chain of dependencies that determined when a campaign ended.</summary>
public static class CriticalPath
{
    /// <summary>
    /// Starts at the activity that ended last, or still runs, and follows the parent that ended last. The result is in
    /// order of execution, and empty if nothing was assigned.
    /// </summary>
    public static IReadOnlyList<TracedActivity> Of(CampaignTrace trace)
    {
        List<TracedActivity> path = [];
        HashSet<int> seen = [];

        // A program in the swarm is an activity too, which only waits for the others, as a service does.
        TracedActivity[] all =
        [
            .. trace.Activities.Where(one => !one.Definition.IsService
                && (trace.Program == ProgramState.None || one.Name != ProgramActivity.Name)),
        ];
        TracedActivity[] ended = trace.Program == ProgramState.None ? []
            : [.. all.Where(one => one.Latest is { IsOpen: false }).OrderBy(one => one.Latest!.EndedMicros)];
        long[] ends = Array.ConvertAll(ended, one => 2 * one.Latest!.EndedMicros);

        // The program has awaited what ended last before it added a step. An odd key lies between all ends.
        TracedActivity[] AwaitedBefore(TracedActivity step) =>
            ~Array.BinarySearch(ends, (2 * step.AddedMicros) + 1) is > 0 and int count ? [ended[count - 1]] : [];

        for (TracedActivity? step = Last(all); step is not null && seen.Add(step.Index);
            step = Last(Before(step, trace).Concat(AwaitedBefore(step))))
        {
            path.Add(step);
        }

        path.Reverse();
        return path;
    }

    // A hook has no parents: it waits for the activity whose end made it ready. Every other activity without parents
    // is ready when it is submitted.
    private static IEnumerable<TracedActivity> Before(TracedActivity step, CampaignTrace trace)
    {
        if (step.Definition.Parents.Count > 0 || (step.AddedMicros > 0 && !step.Definition.IsHook))
        {
            return step.Definition.Parents.Select(parent => trace.Activities[parent])
                .Where(parent => !parent.Definition.IsService);
        }

        long ready = step.Attempts[0].ReadyMicros;
        return trace.Activities.Where(
            other => other.Latest?.EndedMicros == ready && other.Attempts[0].ReadyMicros < ready);
    }

    // Of attempts that are open or ended together, the one that started first is the longest.
    private static TracedActivity? Last(IEnumerable<TracedActivity> activities) => activities
        .Where(activity => activity.Latest is not null)
        .MaxBy(
            activity => (activity.Latest!.IsOpen ? long.MaxValue : activity.Latest.EndedMicros,
                -activity.Latest.AssignedMicros));
}
