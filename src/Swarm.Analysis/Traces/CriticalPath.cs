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
        for (TracedActivity? step = Last(trace.Activities); step is not null && seen.Add(step.Index);
            step = Last(Before(step, trace)))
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
        if (step.Definition.Parents.Any())
        {
            return step.Definition.Parents.Select(parent => trace.Activities[parent]);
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
