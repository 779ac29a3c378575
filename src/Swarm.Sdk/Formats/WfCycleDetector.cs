namespace Swarm.Sdk.Formats;

/// <summary>Detects dependency cycles among tasks.</summary>
internal static class WfCycleDetector
{
    /// <summary>Returns one cycle, with its first task repeated at the end; null if there is none.</summary>
    internal static List<string>? FindCycle(IReadOnlyDictionary<string, WfTask> tasks)
    {
        HashSet<string> done = new(StringComparer.Ordinal);
        foreach (string begin in tasks.Keys)
        {
            if (FindFrom(begin, tasks, done) is { } cycle)
            {
                return cycle;
            }
        }

        return null;
    }

    // Depth first without recursion: a chain may be longer than the stack.
    private static List<string>? FindFrom(
        string begin, IReadOnlyDictionary<string, WfTask> tasks, HashSet<string> done)
    {
        List<(string Task, int Next)> path = [(begin, 0)];
        HashSet<string> onPath = new([begin], StringComparer.Ordinal);
        while (path.Count > 0 && !done.Contains(path[^1].Task))
        {
            (string task, int next) = path[^1];
            IReadOnlyList<string> parents = tasks[task].Parents;
            if (next == parents.Count)
            {
                done.Add(task);
                onPath.Remove(task);
                path.RemoveAt(path.Count - 1);
                continue;
            }

            path[^1] = (task, next + 1);
            string parent = parents[next];
            if (onPath.Contains(parent))
            {
                List<string> cycle = [.. path.Select(step => step.Task).SkipWhile(step => step != parent), parent];
                cycle.Reverse();
                return cycle;
            }

            if (!done.Contains(parent))
            {
                path.Add((parent, 0));
                onPath.Add(parent);
            }
        }

        return null;
    }
}
