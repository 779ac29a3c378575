using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Graphs;

/// <summary>The nodes and edges that represent a campaign's DAG. It does not depend on states.</summary>
public sealed record Diagram(IReadOnlyList<Diagram.Node> Nodes, IReadOnlyList<(int From, int To)> Edges)
{
    // Beyond these, the layout takes seconds and the picture cannot be read.
    private const int MaxNodes = 200;
    private const int MaxEdges = 500;
    private const int MaxKinds = 80;
    private const int MaxStages = 24;

    /// <summary>Whether a node can stand for several activities.</summary>
    public bool IsCollapsed { get; private init; }

    /// <summary>Whether a campaign is small enough to be drawn with a node for each activity.</summary>
    public static bool CanExpand(CampaignTrace trace) =>
        trace.Activities.Count <= MaxNodes && trace.Activities.Sum(one => one.Definition.Parents.Count) <= MaxEdges;

    /// <summary>One node for each activity.</summary>
    public static Diagram Expanded(CampaignTrace trace) => new(
        [.. trace.Activities.Select(activity => new Node(activity.Name, [activity.Index]))],
        [.. trace.Activities.SelectMany(child => child.Definition.Parents.Select(parent => (parent, child.Index)))]);

    /// <summary>One node for each kind of activity or, if there are too many kinds, for each range of depths.</summary>
    public static Diagram Collapsed(CampaignTrace trace)
    {
        IGrouping<ActivityKind, int>[] kinds =
            [.. trace.Activities.GroupBy(activity => activity.Definition.Kind, activity => activity.Index)];
        if (kinds.Length <= MaxKinds
            && Connect(trace, kinds.Select(kind => new Node(kind.Key.Name, [.. kind]) { Kind = kind.Key.Name }))
                is { Edges.Count: <= MaxEdges } byKind)
        {
            return byKind;
        }

        int[] depths = DepthsOf(trace);
        int deepest = depths.Max();
        int step = (deepest / MaxStages) + 1;
        return Connect(trace, Enumerable.Range(0, depths.Length).GroupBy(index => depths[index] / step * step)
            .OrderBy(stage => stage.Key)
            .Select(stage => new Node(
                step == 1 ? $"Stage {stage.Key + 1}"
                    : $"Stages {stage.Key + 1}–{Math.Min(stage.Key + step, deepest + 1)}",
                [.. stage])));
    }

    private static Diagram Connect(CampaignTrace trace, IEnumerable<Node> groups)
    {
        Node[] nodes =
        [
            .. groups.Select(node =>
                node.Members is [int only] ? new Node(trace.Activities[only].Name, node.Members) : node),
        ];
        int[] nodeOf = new int[trace.Activities.Count];
        for (int node = 0; node < nodes.Length; node++)
        {
            foreach (int member in nodes[node].Members)
            {
                nodeOf[member] = node;
            }
        }

        bool[] isLinked = new bool[nodes.Length * nodes.Length];
        foreach (TracedActivity child in trace.Activities)
        {
            for (int i = 0; i < child.Definition.Parents.Count; i++)
            {
                isLinked[(nodeOf[child.Definition.Parents[i]] * nodes.Length) + nodeOf[child.Index]] = true;
            }
        }

        IEnumerable<(int From, int To)> edges = Enumerable.Range(0, isLinked.Length).Where(pair => isLinked[pair])
            .Select(pair => Math.DivRem(pair, nodes.Length));
        return new Diagram(nodes, [.. edges.Where(edge => edge.From != edge.To)]) { IsCollapsed = true };
    }

    // The length of the longest chain of dependencies above each activity.
    private static int[] DepthsOf(CampaignTrace trace)
    {
        int[] depths = new int[trace.Activities.Count];
        int[] unvisited = [.. trace.Activities.Select(activity => activity.Definition.Parents.Count)];
        Stack<int> ready = new(Enumerable.Range(0, depths.Length).Where(index => unvisited[index] == 0));
        while (ready.TryPop(out int parent))
        {
            foreach (int child in trace.ChildrenOf(parent))
            {
                depths[child] = Math.Max(depths[child], depths[parent] + 1);
                if (--unvisited[child] == 0)
                {
                    ready.Push(child);
                }
            }
        }

        return depths;
    }

    /// <summary>An activity or a group of activities, by their indexes.</summary>
    public sealed record Node(string Label, IReadOnlyList<int> Members)
    {
        /// <summary>The name of the kind that it stands for; null for a single activity and for a stage.</summary>
        public string? Kind { get; init; }

        public bool IsGroup => Members.Count > 1;
    }
}
