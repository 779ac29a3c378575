namespace Swarm.Model;

/// <summary>Graph edges in compressed sparse row form, so that a million activities take a few megabytes.</summary>
internal sealed class AdjacencyList
{
    private readonly int[] _starts;
    private readonly int[] _targets;

    // The rows of a grown graph that replace or follow the compressed ones.
    private readonly ForkingList<int[]?>? _changed;

    private AdjacencyList(int[] starts, int[] targets, ForkingList<int[]?>? changed = null)
    {
        _changed = changed;
        _starts = starts;
        _targets = targets;
    }

    /// <summary>The number of nodes.</summary>
    internal int Count => _changed?.Count ?? _starts.Length - 1;

    /// <summary>Builds the graph from one list of targets per node.</summary>
    internal static AdjacencyList From(IReadOnlyList<IReadOnlyCollection<int>> targets)
    {
        int[] starts = new int[targets.Count + 1];
        for (int i = 0; i < targets.Count; i++)
        {
            starts[i + 1] = starts[i] + targets[i].Count;
        }

        int[] flat = new int[starts[^1]];
        int next = 0;
        foreach (int target in targets.SelectMany(list => list))
        {
            flat[next++] = target;
        }

        return new AdjacencyList(starts, flat);
    }

    /// <summary>The targets of a node.</summary>
    internal ReadOnlySpan<int> Of(int node) => _changed?[node] is { } changed
        ? changed : _targets.AsSpan(_starts[node], _starts[node + 1] - _starts[node]);

    /// <summary>A graph of more nodes that shares the other rows with this one. Each new node needs a row.</summary>
    internal AdjacencyList With(int count, Dictionary<int, int[]> rows)
    {
        ForkingList<int[]?> changed = (_changed ?? new([])).Fork(count);
        foreach ((int node, int[] targets) in rows)
        {
            changed[node] = targets;
        }

        return new AdjacencyList(_starts, _targets, changed);
    }

    /// <summary>Returns the graph with every edge reversed.</summary>
    internal AdjacencyList Reversed()
    {
        Invariant.That(_changed is null, "only a compressed graph is reversed");
        int[] starts = new int[_starts.Length];
        foreach (int target in _targets)
        {
            starts[target + 1]++;
        }

        for (int i = 1; i < starts.Length; i++)
        {
            starts[i] += starts[i - 1];
        }

        int[] next = [.. starts];
        int[] targets = new int[_targets.Length];
        for (int node = 0; node < Count; node++)
        {
            foreach (int target in Of(node))
            {
                targets[next[target]++] = node;
            }
        }

        return new AdjacencyList(starts, targets);
    }
}
