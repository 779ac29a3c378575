using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Matrices;

/// <summary>
/// Resizes a latency matrix, either by sampling nodes or by placing several nodes at each site. In the latter case a
/// pair's latency is that of its sites plus a normally distributed 5 ms (at least 1 ms).
/// </summary>
internal static class LatencySampler
{
    private const int Addends = 48;

    internal static LatencyTable Resize(LatencyTable table, int nodes, Rng rng)
    {
        int sites = table.Names.Count;
        if (nodes == sites)
        {
            return table;
        }

        if (nodes < sites)
        {
            int[] some = [.. Sample(nodes, sites, rng)];
            return table with
            {
                Names = [.. some.Select(node => table.Names[node])],
                Latencies = table.Latencies.Of(some),
            };
        }

        int each = (nodes + sites - 1) / sites;
        return table with
        {
            Names = [.. Enumerable.Range(0, nodes).Select(node => $"{table.Names[node / each]}-{(node % each) + 1}")],
            Latencies = new LatencyMatrix(
                nodes, (a, b) => table.Latencies[a / each, b / each] + Normal(5_000, 1_000, 1_000, rng)),
        };
    }

    /// <summary>
    /// A normally distributed number with a lower limit. It sums uniform integers, so it is the same on every machine.
    /// </summary>
    internal static int Normal(int mean, int deviation, int min, Rng rng)
    {
        // The sum of 48 numbers below 65536 has a standard deviation of 2 * 65536.
        long sum = 0;
        for (int drawn = 0; drawn < Addends; drawn += 4)
        {
            ulong bits = rng.Next();
            sum += (ushort)bits + (ushort)(bits >> 16) + (ushort)(bits >> 32) + (ushort)(bits >> 48);
        }

        return (int)Math.Max(min, mean + ((sum - (Addends * 65535L / 2)) * deviation / (2 * 65536)));
    }

    // Selection sampling: each node is taken with probability (still wanted) / (still left).
    private static IEnumerable<int> Sample(int wanted, int all, Rng rng)
    {
        for (int node = 0; wanted > 0; node++)
        {
            if (rng.Below(all - node) < wanted)
            {
                wanted--;
                yield return node;
            }
        }
    }
}
