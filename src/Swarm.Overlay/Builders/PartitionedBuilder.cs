using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Builders;

/// <summary>
/// DGRO's partitioned construction for very many nodes (Wu and others, arXiv 2410.11142): cuts random rings into
/// partitions and orders each by nearest neighbour. A partition needs only its own latencies, so different agents could
/// process them.
/// </summary>
internal sealed class PartitionedBuilder : IOverlayBuilder
{
    private const int NodesInPart = 64;

    /// <inheritdoc/>
    public string Name => "partitioned";

    /// <inheritdoc/>
    public string Description =>
        "DGRO's partitioned construction: random rings, ordered by nearest neighbour in parts of 64";

    /// <inheritdoc/>
    public BuiltOverlay Build(LatencyMatrix latencies, int rings, Rng rng)
    {
        int[][] orders = [.. Enumerable.Range(0, rings).Select(_ => Rings.Random(latencies.Count, rng))];
        foreach (int[] order in orders)
        {
            for (int start = 0; start < order.Length; start += NodesInPart)
            {
                PutInOrder(order.AsSpan(start, Math.Min(NodesInPart, order.Length - start)), latencies);
            }
        }

        return BuiltOverlay.Of(new RingSet(orders), latencies);
    }

    private static void PutInOrder(Span<int> part, LatencyMatrix latencies)
    {
        for (int at = 1; at < part.Length; at++)
        {
            ReadOnlySpan<int> row = latencies.Row(part[at - 1]);
            int nearest = at;
            for (int other = at + 1; other < part.Length; other++)
            {
                nearest = row[part[other]] < row[part[nearest]] ? other : nearest;
            }

            (part[at], part[nearest]) = (part[nearest], part[at]);
        }
    }
}
