using Swarm.Core.Membership;

namespace Swarm.Core.Overlay;

/// <summary>
/// The rings of a view, with their agreed link latencies. They are derived from the log, so all members compute the
/// same gossip routes without communicating.
/// </summary>
public sealed class RingMap
{
    private const ulong Golden = 0x9E3779B97F4A7C15;

    /// <summary>The forwarding delay per hop, which penalizes paths of many short links.</summary>
    internal const int PassingMicros = 2_000;

    private readonly IReadOnlyList<IReadOnlyList<int>> _latencies;
    private readonly Dictionary<int, int[]> _parents = [];

    private RingMap(MemberView view, RingSet rings, IReadOnlyList<IReadOnlyList<int>> latencies)
    {
        View = view;
        Rings = rings;
        _latencies = latencies;
    }

    /// <summary>The view. A node's number is its member's index in the view.</summary>
    public MemberView View { get; }

    public RingSet Rings { get; }

    /// <summary>The agreed proposal; null for rings derived from an earlier view or from name hashes.</summary>
    public RingProposal? Installed { get; private init; }

    /// <summary>The generation of the rings within the view; 0 for its initial rings.</summary>
    public long Generation => Installed?.Generation ?? 0;

    /// <summary>Whether the rings are ordered only by name hashes.</summary>
    public bool IsOfNames { get; private init; }

    /// <summary>The link latencies: for each ring, from each position to the next.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Latencies => _latencies;

    /// <summary>The default rings of a view, each ordered by a different hash of the names.</summary>
    internal static RingMap OfNames(MemberView view)
    {
        int rings = RingSet.DefaultCount(view.Members.Count);
        int[][] orders = [.. Enumerable.Range(0, rings).Select(ring => ByName(view, ring))];
        return new RingMap(view, new RingSet(orders), [.. orders.Select(order => order.Select(_ => 1).ToArray())])
        {
            IsOfNames = true,
        };
    }

    /// <summary>The rings that were agreed on for a view.</summary>
    internal static RingMap Of(MemberView view, RingProposal agreed) =>
        new(view, new RingSet(agreed.Rings), agreed.Latencies) { Installed = agreed };

    /// <summary>
    /// Derives the rings of a later view. Members that left are skipped. Joiners are inserted into the longest links,
    /// where a detour of unknown length costs least.
    /// </summary>
    internal RingMap Follow(MemberView view)
    {
        int[] places = [.. View.Members.Select(member => view.PlaceOf(member.Agent))];
        int nodes = view.Members.Count;
        if (places.Count(place => place >= 0) * 2 < nodes)
        {
            return OfNames(view);
        }

        LatencyMatrix latencies = Known(places, nodes);
        RingSet followed = RingChange.Follow(Rings, places, latencies);
        int rings = RingSet.DefaultCount(nodes);
        int[][] orders =
        [
            .. Enumerable.Range(0, rings).Select(
                ring => ring < followed.Count ? followed.Order(ring).ToArray() : ByName(view, ring)),
        ];
        return new RingMap(view, new RingSet(orders), RingProposal.LinksOf(orders, latencies));
    }

    /// <summary>A node's neighbours on all rings.</summary>
    internal IReadOnlySet<int> NeighboursOf(int node)
    {
        SortedSet<int> neighbours = [];
        for (int ring = 0; ring < Rings.Count; ring++)
        {
            ReadOnlySpan<int> order = Rings.Order(ring);
            int at = order.IndexOf(node);
            neighbours.Add(order[(at + 1) % order.Length]);
            neighbours.Add(order[(at + order.Length - 1) % order.Length]);
        }

        neighbours.Remove(node);
        return neighbours;
    }

    /// <summary>
    /// The nodes to which a node forwards an origin's gossip: its children in the origin's shortest-path tree.
    /// </summary>
    internal IEnumerable<int> Next(int origin, int node)
    {
        if (!_parents.TryGetValue(origin, out int[]? parents))
        {
            _parents[origin] = parents = WaysFrom(origin);
        }

        return NeighboursOf(node).Where(next => parents[next] == node && next != origin);
    }

    // Each node's parent in the shortest-path tree, by Bellman-Ford. It takes as many passes as the longest path has
    // links, and needs no all-pairs matrix.
    private int[] WaysFrom(int origin)
    {
        int[] before = new int[Rings.Nodes];
        int[] after = new int[Rings.Nodes];
        Array.Fill(before, origin);
        Array.Fill(after, int.MaxValue);
        after[origin] = 0;
        for (bool isQuicker = true; isQuicker;)
        {
            isQuicker = false;
            for (int ring = 0; ring < Rings.Count; ring++)
            {
                ReadOnlySpan<int> order = Rings.Order(ring);
                for (int at = 0; at < order.Length; at++)
                {
                    (int one, int other) = (order[at], order[(at + 1) % order.Length]);
                    int micros = _latencies[ring][at] + PassingMicros;
                    isQuicker |= Reach(other, one, micros) || Reach(one, other, micros);
                }
            }
        }

        return before;

        bool Reach(int node, int from, int micros)
        {
            bool isQuicker = after[from] != int.MaxValue && after[from] + micros < after[node];
            (after[node], before[node]) = isQuicker ? (after[from] + micros, from) : (after[node], before[node]);
            return isQuicker;
        }
    }

    /// <summary>The graph of all links, with the latencies that were agreed on.</summary>
    public OverlayGraph ToGraph()
    {
        Dictionary<(int, int), int> links = [];
        for (int ring = 0; ring < Rings.Count; ring++)
        {
            ReadOnlySpan<int> order = Rings.Order(ring);
            for (int at = 0; at < order.Length; at++)
            {
                links[Pair(order[at], order[(at + 1) % order.Length])] = _latencies[ring][at];
            }
        }

        return Rings.ToGraph(new LatencyMatrix(Rings.Nodes, (a, b) => links.GetValueOrDefault((a, b), 1)));
    }

    // The latencies of the new view that the old links provide. All other pairs get the mean.
    private LatencyMatrix Known(int[] places, int nodes)
    {
        Dictionary<(int, int), int> known = [];
        long sum = 0;
        for (int ring = 0; ring < Rings.Count; ring++)
        {
            ReadOnlySpan<int> order = Rings.Order(ring);
            for (int at = 0; at < order.Length; at++)
            {
                sum += _latencies[ring][at];
                known[Pair(places[order[at]], places[order[(at + 1) % order.Length]])] = _latencies[ring][at];
            }
        }

        int most = LatencyMatrix.MaxLatency(nodes);
        int usual = (int)(sum / ((long)Rings.Count * Rings.Nodes));
        return new LatencyMatrix(nodes, (a, b) => Math.Clamp(known.GetValueOrDefault((a, b), usual), 1, most));
    }

    private static (int, int) Pair(int one, int other) => (Math.Min(one, other), Math.Max(one, other));

    private static int[] ByName(MemberView view, int ring) =>
    [
        .. Enumerable.Range(0, view.Members.Count)
            .OrderBy(place => Rng.Mix(Spread.Hash(view.Members[place].Agent.Text) + ((ulong)(ring + 1) * Golden))),
    ];
}
