using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Test latency matrices: with many ties, with few ties, and with nodes clustered in sites.</summary>
internal static class Matrices
{
    /// <summary>Generates a matrix of any kind, a ring count and a random seed.</summary>
    internal static Gen<(LatencyMatrix Latencies, int Rings, ulong Seed)> Cases(int maxNodes) =>
        from nodes in Gen.Choose(2, maxNodes)
        from rings in Gen.Choose(1, 4)
        from kind in Gen.Choose(0, 2)
        from seed in Gen.Choose(1, int.MaxValue)
        select (Draw(kind, nodes, (ulong)seed), rings, (ulong)seed);

    internal static LatencyMatrix Uniform(int nodes, int least, int most, ulong seed)
    {
        Rng rng = new(seed);
        return new LatencyMatrix(nodes, (_, _) => least + (int)rng.Below(most - least + 1));
    }

    /// <summary>Five sites on a line, 20 ms apart, with low latency within a site.</summary>
    internal static LatencyMatrix Sites(int nodes, ulong seed)
    {
        Rng rng = new(seed);
        return new LatencyMatrix(nodes, (a, b) => 3000 + (int)rng.Below(4000) + (20_000 * Math.Abs((a % 5) - (b % 5))));
    }

    private static LatencyMatrix Draw(int kind, int nodes, ulong seed) => kind switch
    {
        0 => Uniform(nodes, 1, 10, seed),
        1 => Uniform(nodes, 1, 100_000, seed),
        _ => Sites(nodes, seed),
    };
}
