using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Groups activities that failed in the same way.</summary>
internal static class FailureGrouping
{
    /// <summary>The groups. If there are more than a maximum, those that affect most activities come first.</summary>
    internal static List<List<Setback>> Of(CampaignTrace trace, IEnumerable<Setback> setbacks, int max)
    {
        List<List<Setback>> groups = [.. setbacks.GroupBy(setback => setback.Cause).Select(group => group.ToList())];

        if (groups.Count <= max)
        {
            return groups;
        }

        // Each blocked activity counts for one group only, which keeps the ranking linear in the size of the graph.
        bool[] isCounted = new bool[trace.Activities.Count];
        int[] weights = [.. groups.Select(group => Weight(trace, group, isCounted))];
        return [.. groups.Index().OrderByDescending(one => weights[one.Index]).Select(one => one.Item)];
    }

    private static int Weight(CampaignTrace trace, List<Setback> group, bool[] isCounted)
    {
        List<int> reached = [.. group.Select(setback => setback.Activity.Index)];
        for (int at = 0; at < reached.Count; at++)
        {
            foreach (int child in trace.ChildrenOf(reached[at]))
            {
                if (!isCounted[child] && AnalysisScope.IsBlocked(trace.Activities[child]))
                {
                    isCounted[child] = true;
                    reached.Add(child);
                }
            }
        }

        return reached.Count;
    }
}
