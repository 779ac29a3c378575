namespace Swarm.Core.Overlay;

/// <summary>Rings that somebody would have a view use, and what he says of them. Nothing of it is believed.</summary>
/// <param name="Epoch">The view whose members are meant; a node's number is its member's place in the view.</param>
/// <param name="Rings">The order in which each ring visits the members.</param>
/// <param name="Diameter">The diameter by the proposer's latencies.</param>
public sealed record RingProposal(long Epoch, IReadOnlyList<IReadOnlyList<int>> Rings, int Diameter)
{
    // Two honest agents' latencies differ by some percent; one that reports false ones is off by more than this.
    private const int MostApart = 4;

    // On links this short it does not matter.
    private const int NearMicros = 2_000;

    /// <summary>Counts the rings that a view had, from 1.</summary>
    public long Generation { get; init; } = 1;

    /// <summary>What no diameter can be below, by the proposer's latencies (<see cref="LatencyBound"/>).</summary>
    public int Bound { get; init; }

    /// <summary>
    /// For each ring the latencies of its links, each from the node at the same place to the next: so everybody knows
    /// the same ways, without having measured them.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<int>> Latencies { get; init; } = [];

    /// <summary>A proposal of rings by the latencies that one knows.</summary>
    public static RingProposal Of(long epoch, RingSet rings, LatencyMatrix latencies, int bound)
    {
        ArgumentNullException.ThrowIfNull(rings);
        IReadOnlyList<IReadOnlyList<int>> orders = rings.ToOrders();
        return new RingProposal(epoch, orders, rings.ToGraph(latencies).Diameter().Latency)
        {
            Bound = bound,
            Latencies = LinksOf(orders, latencies),
        };
    }

    /// <summary>The latencies of the links of some rings, for each ring from each place to the next.</summary>
    internal static IReadOnlyList<IReadOnlyList<int>> LinksOf(
        IReadOnlyList<IReadOnlyList<int>> orders, LatencyMatrix latencies) =>
        [
            .. orders.Select(
                order => order.Select((node, at) => latencies[node, order[(at + 1) % order.Count]]).ToArray()),
        ];

    /// <summary>What is voted on.</summary>
    public Digest DigestIn(Digest swarm)
    {
        CanonicalBytes bytes = new("swarm ring proposal");
        bytes.Add(swarm).Add(Epoch).Add(Generation).Add(Diameter).Add(Bound).Add(Rings.Count);
        foreach (IReadOnlyList<int> column in Rings.Concat(Latencies))
        {
            bytes.Add(column.Count);
            foreach (int number in column)
            {
                bytes.Add(number);
            }
        }

        return bytes.Digest();
    }

    /// <summary>Says in one sentence why these are no rings of a view, whatever the latencies; null if they are.
    /// </summary>
    /// <param name="epoch">The view in force.</param>
    /// <param name="nodes">How many members it has.</param>
    /// <param name="rings">How many rings it has.</param>
    public string? ShapeProblemFor(long epoch, int nodes, int rings)
    {
        if (Epoch != epoch)
        {
            return $"The rings are for view {Epoch}; view {epoch} is in force.";
        }

        if (Rings.Count != rings)
        {
            return $"There are {Rings.Count} rings instead of {rings}.";
        }

        // A ring of one has a link to itself, which has no length.
        bool isMeasured = Latencies.Count == rings && Latencies.All(links => links.Count == nodes
            && links.All(latency => latency <= LatencyMatrix.MaxLatency(nodes) && (latency > 0 || nodes == 1)));
        return RingSet.ProblemOf(Rings, nodes)
            ?? (isMeasured ? null : "The latencies of the links are missing or impossible.");
    }

    /// <summary>Says in one sentence why the rings must be refused; null if they may be voted for.</summary>
    /// <param name="epoch">The view in force.</param>
    /// <param name="rings">How many rings the view has.</param>
    /// <param name="latencies">The latencies as the verifier knows them.</param>
    /// <param name="bound">What no diameter can be below by these (<see cref="LatencyBound"/>).</param>
    public string? ProblemFor(long epoch, int rings, LatencyMatrix latencies, int bound)
    {
        ArgumentNullException.ThrowIfNull(latencies);
        return ShapeProblemFor(epoch, latencies.Count, rings)
            ?? ProblemBy(latencies, bound, new RingSet(Rings).ToGraph(latencies).Diameter().Latency);
    }

    /// <summary>
    /// Whether the proposal is wrong whatever any member measured: it is malformed, or its diameter does not follow
    /// from its own rings and link latencies.
    /// </summary>
    internal bool ContradictsItself(long epoch, int nodes)
    {
        if (ShapeProblemFor(epoch, nodes, RingSet.DefaultCount(nodes)) is not null)
        {
            return true;
        }

        Dictionary<(int, int), int> links = [];
        for (int ring = 0; ring < Rings.Count; ring++)
        {
            for (int at = 0; at < nodes; at++)
            {
                (int from, int to) = (Rings[ring][at], Rings[ring][(at + 1) % nodes]);
                links[(from, to)] = links[(to, from)] = Latencies[ring][at];
            }
        }

        LatencyMatrix own = new(nodes, (from, to) => links.GetValueOrDefault((from, to), 1));
        return new RingSet(Rings).ToGraph(own).Diameter().Latency != Diameter;
    }

    /// <summary>The same of rings whose shape is right and whose diameter was measured by these latencies.</summary>
    internal string? ProblemBy(LatencyMatrix latencies, int bound, int measured) =>
        ProblemOfDiameter(bound, measured) ?? ProblemOfLinks(latencies);

    private string? ProblemOfDiameter(int bound, int measured)
    {
        if (Diameter < bound - (bound / MostApart))
        {
            return $"A diameter of {Diameter} is said, and none below {bound} is possible.";
        }

        return Math.Abs((long)measured - Diameter) > Math.Max(Diameter / MostApart, NearMicros)
            ? $"A diameter of {Diameter} is said, and {measured} is measured."
            : null;
    }

    // Some may have changed since they were told; not many.
    private string? ProblemOfLinks(LatencyMatrix latencies)
    {
        int apart = 0;
        for (int ring = 0; ring < Rings.Count; ring++)
        {
            IReadOnlyList<int> order = Rings[ring];
            for (int at = 0; at < order.Count; at++)
            {
                int measured = latencies[order[at], order[(at + 1) % order.Count]];
                apart += Math.Abs((long)measured - Latencies[ring][at]) > Math.Max(measured / MostApart, NearMicros)
                    ? 1 : 0;
            }
        }

        return apart * MostApart > Rings.Count * latencies.Count
            ? $"The latencies of {apart} links are said to be other than measured." : null;
    }
}
