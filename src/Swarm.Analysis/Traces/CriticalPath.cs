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
        for (TracedActivity? step = Last(trace.Activities); step is not null;
            step = Last(step.Definition.Parents.Select(parent => trace.Activities[parent])))
        {
            path.Add(step);
        }

        path.Reverse();
        return path;
    }

    // Of attempts that are open or ended together, the one that started first is the longest.
    private static TracedActivity? Last(IEnumerable<TracedActivity> activities) => activities
        .Where(activity => activity.Latest is not null)
        .MaxBy(
            activity => (activity.Latest!.IsOpen ? long.MaxValue : activity.Latest.EndedMicros,
                -activity.Latest.AssignedMicros));
}
