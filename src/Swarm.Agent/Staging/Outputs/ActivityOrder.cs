namespace Swarm.Agent.Staging.Outputs;

/// <summary>Decides whether a campaign orders two of its activities.</summary>
internal static class ActivityOrder
{
    /// <summary>Whether one activity always ends before another starts; false if either is unknown.</summary>
    internal static bool Precedes(CampaignGraph graph, string earlier, string later)
    {
        if (!graph.TryFind(earlier, out int first) || !graph.TryFind(later, out int second))
        {
            return false;
        }

        if (graph.Activities[second].Hook is { IsClosing: true })
        {
            return graph.Activities[first].Hook is not { IsClosing: true };
        }

        HashSet<int> seen = [second];
        Stack<int> open = new([second]);
        while (open.TryPop(out int next))
        {
            foreach (int before in PredecessorsOf(graph, next).Where(seen.Add))
            {
                if (before == first)
                {
                    return true;
                }

                open.Push(before);
            }
        }

        return false;
    }

    private static List<int> PredecessorsOf(CampaignGraph graph, int index)
    {
        ActivitySpec spec = graph.Activities[index];
        List<int> all = [.. graph.Parents(index)];
        if (spec.GeneratedBy is { } name && graph.TryFind(name, out int generator))
        {
            all.Add(generator);
        }

        // A start hook runs beside its target, and so only follows what the target waits for.
        if (spec.Hook is { Target: { } hooked } hook && graph.TryFind(hooked, out int target))
        {
            all.AddRange(hook.On == HookEvent.Start ? graph.Parents(target) : [target]);
        }

        return all;
    }
}
