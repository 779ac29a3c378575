using System.Runtime.CompilerServices;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>The depth of each activity in its DAG, which exceeds that of all its dependencies.</summary>
internal static class ActivityDepths
{
    private static readonly ConditionalWeakTable<CampaignGraph, int[]> s_depths = [];

    /// <summary>The depth of an activity, from 1.</summary>
    internal static int Of(CampaignGraph graph, int activity) => s_depths.GetValue(graph, Measure)[activity] + 1;

    private static int[] Measure(CampaignGraph graph)
    {
        int[] depths = new int[graph.Activities.Count];
        int[] waiting = [.. Enumerable.Range(0, depths.Length).Select(index => graph.Parents(index).Length)];
        Stack<int> ready = new(Enumerable.Range(0, depths.Length).Where(index => waiting[index] == 0));
        while (ready.TryPop(out int parent))
        {
            foreach (int child in graph.Children(parent))
            {
                depths[child] = Math.Max(depths[child], depths[parent] + 1);
                if (--waiting[child] == 0)
                {
                    ready.Push(child);
                }
            }
        }

        return depths;
    }
}
