using Swarm.Core.Membership;

namespace Swarm.Core.Overlay;

/// <summary>
/// The rings that a view uses, with the latencies of their links as they were agreed on. It follows from the log
/// alone, so everybody has the same and can say, without a word, over whom another's news reaches it.
/// </summary>
public sealed class RingMap
{
    private const ulong Golden = 0x9E3779B97F4A7C15;

    /// <summary>What an agent needs to pass something on: many short links are slower than they look.</summary>
    internal const int PassingMicros = 2_000;

    private readonly IReadOnlyList<IReadOnlyList<int>> _latencies;
    private readonly Dictionary<int, int[]> _parents = [];

    private RingMap(MemberView view, RingSet rings, IReadOnlyList<IReadOnlyList<int>> latencies)
    {
        View = view;
        Rings = rings;
        _latencies = latencies;
    }

    /// <summary>The view whose members the rings visit; a node's number is its member's place in it.</summary>
    public MemberView View { get; }

    /// <summary>The rings.</summary>
    public RingSet Rings { get; }

    /// <summary>What was agreed on; null for rings that follow from those of an earlier view, or from names.</summary>
    public RingProposal? Installed { get; private init; }

    /// <summary>Which rings of the view they are; 0 for those it begins with.</summary>
    public long Generation => Installed?.Generation ?? 0;

    /// <summary>Whether they follow from names alone.</summary>
    public bool IsOfNames { get; private init; }

    /// <summary>The latencies of the links, for each ring from each place to the next.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Latencies => _latencies;

    /// <summary>The rings of a fresh view: each in the order of another hash of the names.</summary>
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
    /// The rings of a later view: who left is passed over, who came is put where links are longest, for there a way
    /// round costs least if nothing is known of him.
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

    /// <summary>Those beside a member on any ring.</summary>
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

    /// <summary>Those to whom a member passes on what another says: each hears it over its shortest way.</summary>
    internal IEnumerable<int> Next(int origin, int node)
    {
        if (!_parents.TryGetValue(origin, out int[]? parents))
        {
            _parents[origin] = parents = WaysFrom(origin);
        }

        return NeighboursOf(node).Where(next => parents[next] == node && next != origin);
    }

    // For each node the one before it on the quickest way. All links are gone through until no way becomes quicker: as
    // often as the longest way has links, and no matrix of all pairs is needed.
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

    // What the old links say of the new view's pairs; of all others nothing is known, so they are alike.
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
