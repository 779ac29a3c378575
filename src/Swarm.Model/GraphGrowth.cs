namespace Swarm.Model;

/// <summary>Extends a graph by the activities of a generator or an append, and visits only what they change.</summary>
/// <remarks>
/// The result equals that of <see cref="CampaignValidator"/>, because an agent that loads a snapshot builds the whole
/// graph. Problems and rare cases are left to it. <see cref="Expander"/> ensures that the old activities which gain
/// children precede those which gain parents, and changes only their dependencies and expansions.
/// </remarks>
internal sealed class GraphGrowth(GraphStructure known, ForkingList<ActivitySpec> activities, CarriedFile[] files)
{
    private readonly int _first = known.Activities.Count;
    private readonly ForkingMap<string, int> _indexes = known.Indexes.Fork();
    private readonly ForkingList<ActivitySpec> _resolved = activities.Fork(activities.Count);
    private readonly Dictionary<int, int[]> _parents = [];
    private readonly ProblemList _problems = new();

    private IEnumerable<int> Added => Enumerable.Range(_first, activities.Count - _first);

    /// <summary>The graph with the replaced and added activities; null if it has to be built anew.</summary>
    internal GraphStructure? Run(int[] changed)
    {
        if (activities.Count > CampaignGraph.MaxActivities || !Added.All(i => _indexes.TryAdd(activities[i].Name, i)))
        {
            return null;
        }

        DependencyValidator dependencies = new(activities, _indexes, files, _problems);
        foreach (int i in changed)
        {
            _resolved[i] = new ActivityValidator(activities[i], _problems).Run();
            new DynamicValidator(activities[i], dependencies.Find, _problems).Run();
            _parents[i] = dependencies.ParentsOf(_resolved[i]);
        }

        ForkingMap<string, string> owners = known.ResultOwners.Fork();
        ResultValidator.CheckClashes(Added.Select(i => activities[i]), owners, _problems);
        if (!_problems.IsEmpty || FindNewEdges(changed) is not { } edges)
        {
            return null;
        }

        GraphStructure grown = new(
            _resolved,
            _indexes,
            known.Parents.With(activities.Count, _parents),
            known.Children.With(activities.Count, edges.ToDictionary(one => one.Key, ChildrenWith)),
            known.Ranks.Fork(activities.Count),
            owners);
        return TryRankAdded(grown) && TryRaiseRanks(grown, edges) ? grown : null;
    }

    // The new children of each activity, in ascending order. Null if an edge is gone, which could lower ranks.
    private Dictionary<int, List<int>>? FindNewEdges(int[] changed)
    {
        Dictionary<int, List<int>> edges = Added.ToDictionary(i => i, _ => new List<int>());
        foreach (int child in changed)
        {
            ReadOnlySpan<int> before = child < _first ? known.Parents.Of(child) : [];
            foreach (int parent in _parents[child])
            {
                if (before.StartsWith(parent))
                {
                    before = before[1..];
                }
                else
                {
                    (edges.GetValueOrDefault(parent) ?? (edges[parent] = [])).Add(child);
                }
            }

            if (!before.IsEmpty)
            {
                return null;
            }
        }

        return edges;
    }

    private int[] ChildrenWith(KeyValuePair<int, List<int>> edges)
    {
        ReadOnlySpan<int> before = edges.Key < _first ? known.Children.Of(edges.Key) : [];
        int[] children = [.. before, .. edges.Value];
        if (!before.IsEmpty && before[^1] > edges.Value[0])
        {
            Array.Sort(children);
        }

        return children;
    }

    // False if the new activities have a cycle. No old one can be part of it.
    private bool TryRankAdded(GraphStructure grown)
    {
        AdjacencyList among = AdjacencyList.From(
            [.. Added.Select(i => _parents[i].Where(one => one >= _first).Select(one => one - _first).ToArray())]);
        List<int> order = CriticalPath.Order(among.Reversed(), among);
        foreach (int node in order.Select(one => one + _first))
        {
            grown.Ranks[node] = CriticalPath.RankOf(_resolved, node, grown.Children.Of(node), grown.Ranks);
        }

        return order.Count == among.Count;
    }

    // A parent's old rank is at least its child's, so in that order an activity seldom rises twice. False on overflow.
    private bool TryRaiseRanks(GraphStructure grown, Dictionary<int, List<int>> edges)
    {
        PriorityQueue<int, long> risen = new();
        HashSet<int> waiting = [];
        bool isInRange = true;
        void Raise(int parent, int child)
        {
            long rank = CriticalPath.RankOf(_resolved, parent, [child], grown.Ranks);
            isInRange &= rank >= 0 && grown.Ranks[parent] >= 0;
            if (rank > grown.Ranks[parent])
            {
                grown.Ranks[parent] = rank;
                if (!grown.Parents.Of(parent).IsEmpty && waiting.Add(parent))
                {
                    risen.Enqueue(parent, known.Ranks[parent]);
                }
            }
        }

        foreach ((int parent, List<int> children) in edges.Where(one => one.Key < _first))
        {
            children.ForEach(child => Raise(parent, child));
        }

        while (risen.TryDequeue(out int child, out _))
        {
            waiting.Remove(child);
            foreach (int parent in grown.Parents.Of(child))
            {
                Raise(parent, child);
            }
        }

        return isInRange;
    }
}
