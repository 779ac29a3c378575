using Swarm.Core.Topology;

namespace Swarm.Overlay.Learned;

/// <summary>Normalizes latencies by their mean, so that their unit does not matter.</summary>
internal sealed class LatencyScale
{
    /// <summary>The normalized mean latency.</summary>
    internal const int One = 256;

    /// <summary>The cap on normalized latencies.</summary>
    internal const int Max = 4095;

    private readonly int[] _means;

    internal LatencyScale(LatencyMatrix latencies)
    {
        long others = Math.Max(1, latencies.Count - 1);
        long[] sums = [.. Enumerable.Range(0, latencies.Count).Select(node => Sum(latencies.Row(node)))];
        Mean = Math.Max(1, sums.Sum() / (latencies.Count * others));
        _means = [.. sums.Select(sum => Of(sum / others))];
    }

    /// <summary>The mean latency of all pairs, in the matrix's unit.</summary>
    internal long Mean { get; }

    internal int Of(long latency) => (int)Math.Min(Max, latency * One / Mean);

    /// <summary>The mean latency from a node to the others.</summary>
    internal int MeanOf(int node) => _means[node];

    private static long Sum(ReadOnlySpan<int> row)
    {
        long sum = 0;
        foreach (int latency in row)
        {
            sum += latency;
        }

        return sum;
    }
}
