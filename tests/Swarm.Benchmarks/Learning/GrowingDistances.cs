using Swarm.Overlay.Search;

namespace Swarm.Benchmarks.Learning;

/// <summary>All-pairs shortest distances, updated as links are added.</summary>
internal sealed class GrowingDistances
{
    // Larger than any distance, and twice this does not overflow.
    private const int Unreached = int.MaxValue / 2;

    private readonly int[] _cells;
    private readonly int _count;

    internal GrowingDistances(int nodes)
    {
        _count = nodes;
        _cells = new int[nodes * nodes];
        Array.Fill(_cells, Unreached);
        for (int node = 0; node < nodes; node++)
        {
            _cells[(node * nodes) + node] = 0;
        }
    }

    internal Span<int> Row(int node) => _cells.AsSpan(node * _count, _count);

    /// <summary>Adds a link and updates the distances that it shortens.</summary>
    internal void Link(int a, int b, int latency)
    {
        if (latency >= Row(a)[b])
        {
            return;
        }

        for (int node = 0; node < _count; node++)
        {
            Span<int> row = Row(node);
            (int toA, int toB) = (row[a], row[b]);
            if (toA + latency < toB)
            {
                LatencyBound.Shorten(row, Row(b), toA + latency);
            }
            else if (toB + latency < toA)
            {
                LatencyBound.Shorten(row, Row(a), toB + latency);
            }
        }
    }

    /// <summary>For each node, the distance to the farthest reachable node.</summary>
    internal IEnumerable<int> Farthest()
    {
        for (int node = 0; node < _count; node++)
        {
            int most = 0;
            foreach (int distance in Row(node))
            {
                most = distance == Unreached ? most : Math.Max(most, distance);
            }

            yield return most;
        }
    }
}
