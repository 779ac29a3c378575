using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Core.Views;

namespace Swarm.Core.State.Overlay;

/// <summary>
/// The rings of a view, with their agreed link latencies. They are derived from the log, so all members compute the
/// same gossip routes without communicating.
/// </summary>
public sealed class RingMap
{
    private const ulong Golden = 0x9E3779B97F4A7C15;

    /// <summary>The forwarding delay per hop, which penalizes paths of many short links.</summary>
    internal const int HopMicros = 2_000;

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
    public bool IsHashOrdered { get; private init; }

    /// <summary>The link latencies: for each ring, from each position to the next.</summary>
    public IReadOnlyList<IReadOnlyList<int>> Latencies => _latencies;

    /// <summary>The default rings of a view, each ordered by a different hash of the names.</summary>
    internal static RingMap HashOrdered(MemberView view)
    {
        int rings = RingSet.DefaultCount(view.Members.Count);
        int[][] orders = [.. Enumerable.Range(0, rings).Select(ring => ByName(view, ring))];
        return new RingMap(view, new RingSet(orders), [.. orders.Select(order => order.Select(_ => 1).ToArray())])
        {
            IsHashOrdered = true,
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
        int[] places = [.. View.Members.Select(member => view.IndexOf(member.Agent))];
        int nodes = view.Members.Count;
        if (places.Count(place => place >= 0) * 2 < nodes)
        {
            return HashOrdered(view);
        }

        LatencyMatrix latencies = KnownLatencies(places, nodes);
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
    internal IEnumerable<int> NextHops(int origin, int node)
    {
        if (!_parents.TryGetValue(origin, out int[]? parents))
        {
            _parents[origin] = parents = ShortestPathTree(origin, new bool[Rings.Nodes]);
        }

        return NeighboursOf(node).Where(next => parents[next] == node && next != origin);
    }

    /// <summary>
    /// Each node's parent in the shortest-path tree, by Bellman-Ford. It takes as many passes as the longest path has
    /// links, and needs no all-pairs matrix.
    /// </summary>
    /// <param name="origin">The root. It is its own parent, and that of any node that no path reaches.</param>
    /// <param name="isAvoided">For each node, whether no path may pass through it.</param>
    internal int[] ShortestPathTree(int origin, bool[] isAvoided)
    {
        int[] parents = new int[Rings.Nodes];
        int[] distances = new int[Rings.Nodes];
        Array.Fill(parents, origin);
        Array.Fill(distances, int.MaxValue);
        distances[origin] = 0;
        for (bool isShorter = true; isShorter;)
        {
            isShorter = false;
            for (int ring = 0; ring < Rings.Count; ring++)
            {
                ReadOnlySpan<int> order = Rings.Order(ring);
                for (int at = 0; at < order.Length; at++)
                {
                    (int one, int other) = (order[at], order[(at + 1) % order.Length]);
                    int micros = _latencies[ring][at] + HopMicros;
                    isShorter |= Relax(other, one, micros) || Relax(one, other, micros);
                }
            }
        }

        return parents;

        bool Relax(int node, int from, int micros)
        {
            bool isShorter =
                !isAvoided[from] && distances[from] != int.MaxValue && distances[from] + micros < distances[node];
            (distances[node], parents[node]) =
                isShorter ? (distances[from] + micros, from) : (distances[node], parents[node]);
            return isShorter;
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
    private LatencyMatrix KnownLatencies(int[] places, int nodes)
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

        int max = LatencyMatrix.MaxLatency(nodes);
        int mean = (int)(sum / ((long)Rings.Count * Rings.Nodes));
        return new LatencyMatrix(nodes, (a, b) => Math.Clamp(known.GetValueOrDefault((a, b), mean), 1, max));
    }

    private static (int, int) Pair(int one, int other) => (Math.Min(one, other), Math.Max(one, other));

    private static int[] ByName(MemberView view, int ring) =>
    [
        .. Enumerable.Range(0, view.Members.Count)
            .OrderBy(
                place => Rng.Mix(RendezvousHash.Hash(view.Members[place].Agent.Text) + ((ulong)(ring + 1) * Golden))),
    ];
}
