namespace Swarm.Model;

/// <summary>
/// The parents that an activity can run without: the producers of its inputs with
/// <see cref="ActivityInput.IsIfCompleted"/>, and for a join with such inputs all activities of its block.
/// </summary>
/// <remarks>Replay depends on it: a change to what it selects is a new replicated rule.</remarks>
internal sealed class OptionalParents
{
    private readonly ForkingMap<int, HashSet<int>?> _parents;

    /// <summary>Selects them for the changed activities, and takes the others' from the graph before.</summary>
    internal OptionalParents(
        IReadOnlyList<ActivitySpec> activities, ForkingMap<string, int> indexes, int[] changed, OptionalParents? known)
    {
        _parents = known?._parents.Fork() ?? new();
        foreach (int i in changed)
        {
            ActivitySpec activity = activities[i];
            if (activity.Inputs.Count == 0 || !activity.Inputs.Any(input => input.IsIfCompleted))
            {
                if (Any(i))
                {
                    _parents[i] = null;
                }

                continue;
            }

            IEnumerable<string> producers = activity.Inputs.Where(input => input.IsIfCompleted)
                .Select(input => ((DataRef.Output)input.Ref).Activity);
            IEnumerable<string> block = activity.After.Where(name =>
                activities[indexes[name]].GeneratedBy is { } generator
                && activities[indexes[generator]].Expansion?.Join == activity.Name);
            _parents[i] = [.. producers.Concat(block).Select(name => indexes[name])];
        }
    }

    /// <summary>Whether an activity has such parents.</summary>
    internal bool Any(int index) => _parents.Count > 0 && _parents[index] is not null;

    /// <summary>Whether an activity can run without one of its parents.</summary>
    internal bool Contains(int index, int parent) => _parents.Count > 0 && _parents[index]?.Contains(parent) == true;
}
