using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Core.Messages;

/// <summary>Rings proposed for a view, with the proposer's claims about them. All of it is untrusted.</summary>
/// <param name="Epoch">The view. A node's number is its member's index in the view.</param>
/// <param name="Rings">The node order of each ring.</param>
/// <param name="Diameter">The diameter under the proposer's latencies.</param>
public sealed record RingProposal(long Epoch, IReadOnlyList<IReadOnlyList<int>> Rings, int Diameter)
{
    // The tolerance is a quarter. Correct agents' latencies differ by a few percent; false ones differ by more than
    // this.
    private const int ToleranceDivisor = 4;

    // Differences below this are ignored.
    private const int NearMicros = 2_000;

    /// <summary>The generation of the rings within the view, from 1.</summary>
    public long Generation { get; init; } = 1;

    /// <summary>The lower bound on the diameter under the proposer's latencies (<c>LatencyBound</c>).</summary>
    public int Bound { get; init; }

    /// <summary>
    /// The link latencies of each ring, from each position to the next. They let all members compute the same routes
    /// without measuring them.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<int>> Latencies { get; init; } = [];

    /// <summary>Creates a proposal from rings and the local latencies.</summary>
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

    /// <summary>The link latencies of some rings, from each position to the next.</summary>
    internal static IReadOnlyList<IReadOnlyList<int>> LinksOf(
        IReadOnlyList<IReadOnlyList<int>> orders, LatencyMatrix latencies) =>
        [
            .. orders.Select(
                order => order.Select((node, at) => latencies[node, order[(at + 1) % order.Count]]).ToArray()),
        ];

    /// <summary>The digest that is voted on.</summary>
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

    /// <summary>
    /// Why the rings are malformed for a view, regardless of latencies; null if they are well formed.
    /// </summary>
    /// <param name="epoch">The current epoch.</param>
    /// <param name="nodes">The number of members.</param>
    /// <param name="rings">The required number of rings.</param>
    public string? ValidateShape(long epoch, int nodes, int rings)
    {
        if (Epoch != epoch)
        {
            return $"The rings are for view {Epoch}; the current view is {epoch}.";
        }

        if (Rings.Count != rings)
        {
            return $"There are {Rings.Count} rings instead of {rings}.";
        }

        // A ring of one has a link to itself, which has no length.
        bool isMeasured = Latencies.Count == rings && Latencies.All(links => links.Count == nodes
            && links.All(latency => latency <= LatencyMatrix.MaxLatency(nodes) && (latency > 0 || nodes == 1)));
        return RingSet.Validate(Rings, nodes)
            ?? (isMeasured ? null : "The latencies of the links are missing or impossible.");
    }

    /// <summary>Why the proposal is rejected; null if it is valid.</summary>
    /// <param name="epoch">The current epoch.</param>
    /// <param name="rings">The required number of rings.</param>
    /// <param name="latencies">The verifier's latencies.</param>
    /// <param name="bound">The lower bound on the diameter under those latencies (<c>LatencyBound</c>).</param>
    public string? Validate(long epoch, int rings, LatencyMatrix latencies, int bound)
    {
        ArgumentNullException.ThrowIfNull(latencies);
        return ValidateShape(epoch, latencies.Count, rings)
            ?? ValidateClaims(latencies, bound, new RingSet(Rings).ToGraph(latencies).Diameter().Latency);
    }

    /// <summary>
    /// Whether the proposal is wrong whatever any member measured: it is malformed, or its diameter does not follow
    /// from its own rings and link latencies.
    /// </summary>
    internal bool ContradictsItself(long epoch, int nodes)
    {
        if (ValidateShape(epoch, nodes, RingSet.DefaultCount(nodes)) is not null)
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

    /// <summary>
    /// Checks the claims of a well-formed proposal against local latencies and the diameter measured with them.
    /// </summary>
    internal string? ValidateClaims(LatencyMatrix latencies, int bound, int measured) =>
        ValidateDiameter(bound, measured) ?? ValidateLinks(latencies);

    private string? ValidateDiameter(int bound, int measured)
    {
        if (Diameter < bound - (bound / ToleranceDivisor))
        {
            return $"The claimed diameter {Diameter} is below the lower bound {bound}.";
        }

        return Math.Abs((long)measured - Diameter) > Math.Max(Diameter / ToleranceDivisor, NearMicros)
            ? $"The claimed diameter is {Diameter}, but {measured} is measured."
            : null;
    }

    // A few latencies may have changed since they were reported.
    private string? ValidateLinks(LatencyMatrix latencies)
    {
        int mismatches = 0;
        for (int ring = 0; ring < Rings.Count; ring++)
        {
            IReadOnlyList<int> order = Rings[ring];
            for (int at = 0; at < order.Count; at++)
            {
                int measured = latencies[order[at], order[(at + 1) % order.Count]];
                mismatches += Math.Abs((long)measured - Latencies[ring][at]) > Math.Max(
                    measured / ToleranceDivisor, NearMicros)
                    ? 1 : 0;
            }
        }

        return mismatches * ToleranceDivisor > Rings.Count * latencies.Count
            ? $"The claimed latencies of {mismatches} links differ from the measured ones." : null;
    }
}
