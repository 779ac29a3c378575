using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Search;

/// <summary>
/// Improves rings by local search. Each step samples a pair that is too far apart, chooses a link that would shorten
/// its path, and applies the cheapest 2-opt move that creates the link. Every ring stays intact, which guarantees
/// connectivity and degree. Distances are repaired incrementally. All arithmetic is integer, so a seed and a step count
/// give the same rings on every machine.
/// </summary>
public sealed class RingSearch
{
    private const int Draws = 8;
    private const int Shortcuts = 300;

    private readonly Rng _rng;
    private readonly RingLinks _links;
    private readonly DistanceMatrix _rows;
    private readonly MoveTrial _trial;
    private readonly int _bound;

    /// <summary>Starts a search.</summary>
    /// <param name="latencies">The latency of every pair.</param>
    /// <param name="start">The initial rings.</param>
    /// <param name="bound">The lower bound (<see cref="LatencyBound"/>), at which the search stops.</param>
    /// <param name="rng">The source of randomness.</param>
    public RingSearch(LatencyMatrix latencies, RingSet start, int bound, Rng rng)
    {
        ArgumentNullException.ThrowIfNull(start);
        _rng = rng;
        _bound = bound;
        _links = new RingLinks(latencies, start);
        _rows = new DistanceMatrix(_links);
        _trial = new MoveTrial(_links, _rows);
        Best = start;
        Diameter = _rows.Diameter();
        UpdateThreshold();
    }

    /// <summary>Whether a pair has no link. No move makes such a pair neighbours.</summary>
    internal Func<int, int, bool> IsBroken { get; init; } = (_, _) => false;

    /// <summary>The best rings so far.</summary>
    public RingSet Best { get; private set; }

    /// <summary>Their diameter.</summary>
    public int Diameter { get; private set; }

    /// <summary>Whether no improvement is possible.</summary>
    public bool IsDone => Diameter <= _bound || _links.Nodes < 5;

    /// <summary>Tries this many moves, or fewer if the bound is reached.</summary>
    public void Run(int steps)
    {
        for (int step = 0; step < steps && !IsDone; step++)
        {
            Step();
        }
    }

    private void Step()
    {
        (int x, int y) = _rng.Below(20) == 0 ? (Node(), Node()) : Shortcut();
        if (x == y || _links.IsLinked(x, y) || Choose(x, y) is not { } move)
        {
            return;
        }

        // Neutral moves are accepted too, because they lead off plateaus.
        long before = _rows.Excess;
        if (_trial.Try(move, before) && _rows.Excess < before)
        {
            UpdateBest();
        }
    }

    private int Node() => (int)_rng.Below(_links.Nodes);

    // Samples a link that would bring a distant pair closer. Its ends are the pair itself, their neighbours or any
    // nodes.
    private (int X, int Y) Shortcut()
    {
        int s = Node();
        for (int draw = 1; draw < Draws; draw++)
        {
            int other = Node();
            s = _rows.ExcessOf(other) > _rows.ExcessOf(s) ? other : s;
        }

        ReadOnlySpan<int> fromS = _rows.Row(s);
        int t = FarFrom(fromS);
        ReadOnlySpan<int> toT = _rows.Row(t);
        (int x, int y, int min) = (s, s, int.MaxValue);
        for (int draw = 0; draw < Shortcuts; draw++)
        {
            ulong bits = _rng.Next();
            int a = Near(s, (uint)bits);
            int b = Near(t, (uint)(bits >> 32));
            int length = fromS[a] + _links.Weight(a, b) + toT[b];
            if (length < min && a != b && !_links.IsLinked(a, b))
            {
                (x, y, min) = (a, b, length);
            }
        }

        return (x, y);
    }

    private int FarFrom(ReadOnlySpan<int> distances)
    {
        int t = Node();
        bool isExact = _rng.Below(2) == 0;
        int draws = isExact ? distances.Length : Draws;
        for (int draw = 0; draw < draws; draw++)
        {
            int other = isExact ? draw : Node();
            t = distances[other] > distances[t] ? other : t;
        }

        return t;
    }

    // Picks the node itself, a neighbour or any node, a third of the time each. Eight bits choose the case and 24 bits
    // the node.
    private int Near(int node, uint bits) => (bits & 0xff) switch
    {
        < 80 => node,
        < 170 => _links.NeighboursOf(node)[(int)(((ulong)(bits >> 8) * (uint)_links.Degree) >> 24)],
        _ => (int)(((ulong)(bits >> 8) * (uint)_links.Nodes) >> 24),
    };

    private RingMove? Choose(int x, int y)
    {
        (RingMove? best, int min) = (null, int.MaxValue);
        for (long draws = 1 + _rng.Below(_links.Degree); draws > 0; draws--)
        {
            ulong bits = _rng.Next();
            int ring = (int)((bits >> 1) % (ulong)_links.Rings);
            if (_links.MoveAt(ring, x, y, (int)(bits & 1)) is { } move && _links.CostOf(move) < min
                && !IsBroken(move.A, move.C) && !IsBroken(move.B, move.D))
            {
                (best, min) = (move, _links.CostOf(move));
            }
        }

        return best;
    }

    private void UpdateBest()
    {
        int diameter = _rows.Diameter();
        if (diameter < Diameter)
        {
            Diameter = diameter;
            Best = _links.ToSet();
            UpdateThreshold();
        }
        else if (_rows.Excess == 0)
        {
            UpdateThreshold();
        }
    }

    // Distances in the top tenth of the gap to the bound count as excess, so that the search works on the worst pairs.
    private void UpdateThreshold()
    {
        int left = Diameter - _bound;
        _rows.SetThreshold(Math.Min(Diameter - 1, _bound + (int)(left * 9L / 10)), Diameter);
    }
}
