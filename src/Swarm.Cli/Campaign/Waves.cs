using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Orders activities topologically, by wave.</summary>
internal static class Waves
{
    /// <summary>The wave of each activity of a graph: one more than the latest of its parents.</summary>
    internal static int[] Of(CampaignGraph graph)
    {
        int[] waves = new int[graph.Activities.Count];
        int[] waiting = [.. Enumerable.Range(0, waves.Length).Select(index => graph.Parents(index).Length)];
        Queue<int> ready = new(Enumerable.Range(0, waves.Length).Where(index => waiting[index] == 0));
        while (ready.TryDequeue(out int index))
        {
            foreach (int child in graph.Children(index))
            {
                waves[child] = Math.Max(waves[child], waves[index] + 1);
                if (--waiting[child] == 0)
                {
                    ready.Enqueue(child);
                }
            }
        }

        return waves;
    }

    /// <summary>The activities by wave, and within a wave by index.</summary>
    internal static IReadOnlyList<ActivitySummary> InOrder(IReadOnlyList<ActivitySummary> activities)
    {
        Dictionary<int, ActivitySummary> byIndex = activities.DistinctBy(activity => activity.Index)
            .ToDictionary(activity => activity.Index);
        Dictionary<int, int> waves = [];
        foreach (ActivitySummary activity in activities)
        {
            Visit(activity, byIndex, waves);
        }

        return [.. activities.OrderBy(activity => waves[activity.Index]).ThenBy(activity => activity.Index)];
    }

    /// <summary>
    /// Finds the wave of an activity, and of all it depends on, without recursion: chains may be long.
    /// </summary>
    private static void Visit(
        ActivitySummary start, Dictionary<int, ActivitySummary> byIndex, Dictionary<int, int> waves)
    {
        Stack<ActivitySummary> open = new([start]);
        while (open.TryPeek(out ActivitySummary? activity))
        {
            ActivitySummary[] unknown = [.. activity.Parents
                .Where(parent => byIndex.ContainsKey(parent) && !waves.ContainsKey(parent)).Select(
                    parent => byIndex[parent])];
            if (unknown.Length == 0 || open.Count > byIndex.Count)
            {
                open.Pop();
                waves[activity.Index] = activity.Parents
                    .Select(parent => waves.GetValueOrDefault(parent, -1)).DefaultIfEmpty(-1).Max() + 1;
            }
            else
            {
                open.Push(unknown[0]);
            }
        }
    }
}
