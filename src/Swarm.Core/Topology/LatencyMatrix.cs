namespace Swarm.Core.Topology;

/// <summary>
/// The symmetric one-way latency of every pair of nodes, in microseconds if measured. Values are integers so that every
/// machine computes the same result.
/// </summary>
public sealed class LatencyMatrix
{
    /// <summary>The maximum number of nodes.</summary>
    public const int MaxCount = 8192;

    private readonly int[] _cells;

    /// <summary>Creates a matrix from a function, which is called once per pair with the smaller node first.</summary>
    /// <exception cref="InvariantViolationException">
    /// A latency is below 1 or above <see cref="MaxLatency"/>.
    /// </exception>
    public LatencyMatrix(int count, Func<int, int, int> latency)
    {
        ArgumentNullException.ThrowIfNull(latency);
        Invariant.That(count is > 0 and <= MaxCount, "a matrix has 1 to 8192 nodes");
        Count = count;
        int max = MaxLatency(count);
        _cells = new int[count * count];
        for (int a = 0; a < count; a++)
        {
            for (int b = a + 1; b < count; b++)
            {
                int cell = latency(a, b);
                Invariant.That(
                    cell > 0 && cell <= max, "a latency is positive, and the length of a ring fits in an int");
                _cells[(a * count) + b] = cell;
                _cells[(b * count) + a] = cell;
            }
        }
    }

    /// <summary>
    /// The maximum latency for a matrix of this size, such that twice the length of a ring fits in an int. For 1,000
    /// nodes it is one second, in microseconds.
    /// </summary>
    public static int MaxLatency(int count) => int.MaxValue / 2 / Math.Max(1, count);

    /// <summary>The number of nodes.</summary>
    public int Count { get; }

    /// <summary>The latency between two nodes; 0 from a node to itself.</summary>
    public int this[int from, int to] => _cells[(from * Count) + to];

    /// <summary>The latencies from a node to all.</summary>
    public ReadOnlySpan<int> Row(int node) => _cells.AsSpan(node * Count, Count);

    /// <summary>The matrix of some of the nodes, in the order given.</summary>
    public LatencyMatrix Of(IReadOnlyList<int> nodes)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        return new LatencyMatrix(nodes.Count, (a, b) => this[nodes[a], nodes[b]]);
    }
}
