using Swarm.Core.Topology;

namespace Swarm.Overlay.Search;

/// <summary>
/// Removes broken links from rings by 2-opt moves. It is greedy, and some networks have no ring of working links, such
/// as a star. The links that remain are relayed.
/// </summary>
internal static class RingRepair
{
    internal static RingSet Of(RingSet rings, LatencyMatrix latencies, Func<int, int, bool> isBroken)
    {
        int[][] orders = [.. Enumerable.Range(0, rings.Count).Select(ring => rings.Order(ring).ToArray())];
        foreach (int[] order in orders)
        {
            for (bool hasMoved = true; hasMoved;)
            {
                hasMoved = false;
                for (int at = 0; at < order.Length; at++)
                {
                    hasMoved |= isBroken(order[at], order[(at + 1) % order.Length])
                        && TryReplace(order, at, latencies, isBroken);
                }
            }
        }

        return new RingSet(orders);
    }

    // Replaces the links a-b and c-d by a-c and b-d, with the shortest choice that leaves the fewest broken ones.
    private static bool TryReplace(int[] order, int at, LatencyMatrix latencies, Func<int, int, bool> isBroken)
    {
        (int a, int b) = (order[at], order[(at + 1) % order.Length]);
        (int Broken, long Micros, int At) best = (0, long.MinValue, at);
        for (int other = 0; other < order.Length; other++)
        {
            (int c, int d) = (order[other], order[(other + 1) % order.Length]);
            (int, long, int) move = (
                Count(a, c) + Count(b, d) - Count(c, d) - 1,
                (long)latencies[a, c] + latencies[b, d] - latencies[c, d],
                other);
            best = other != at && move.CompareTo(best) < 0 ? move : best;
        }

        Array.Reverse(order, Math.Min(at, best.At) + 1, Math.Abs(at - best.At));
        return best.At != at;

        int Count(int from, int to) => isBroken(from, to) ? 1 : 0;
    }
}
