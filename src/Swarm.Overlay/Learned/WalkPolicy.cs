using System.Runtime.Intrinsics;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Learned;

/// <summary>
/// Chooses the next node of a walk with a Q-function over structure2vec embeddings of the links so far (Dai and others,
/// NIPS 2017), as in DGRO. The first round embeds each node's links and the second its neighbours. After a step, only
/// the nodes near the new link are recomputed.
/// </summary>
internal sealed class WalkPolicy
{
    private const int Width = PolicyWeights.Width;

    private readonly PolicyWeights _weights;
    private readonly LatencyMatrix _latencies;
    private readonly LatencyScale _scale;
    private readonly RingWalk _walk;
    private readonly int[] _own;
    private readonly int[] _first;
    private readonly int[] _second;
    private readonly int[] _choice;
    private readonly int[] _globalSum = new int[Width];
    private int _embeddedLinks;

    internal WalkPolicy(PolicyWeights weights, LatencyMatrix latencies, LatencyScale scale, RingWalk walk)
    {
        (_weights, _latencies, _scale, _walk) = (weights, latencies, scale, walk);
        _own = new int[walk.Nodes * Width];
        _first = new int[_own.Length];
        _second = new int[_own.Length];
        _choice = new int[_own.Length];
        EmbedAll();
    }

    /// <summary>The candidate with the highest Q-value; the first one on a tie.</summary>
    internal int Best()
    {
        CatchUp();
        Span<int> common = stackalloc int[Width];
        ComputeCommon(common);
        ReadOnlySpan<int> latencies = _latencies.Row(_walk.Current);
        int[] distances = _walk.Graph.DistancesFrom(_walk.Current);
        (int best, int max) = (-1, int.MinValue);
        foreach (int node in _walk.Choices())
        {
            int qValue = QValue(common, node, _scale.Of(latencies[node]), _scale.Of(distances[node]));
            (best, max) = best < 0 || qValue > max ? (node, qValue) : (best, max);
        }

        return best;
    }

    private static Span<int> Of(int[] table, int node) => table.AsSpan(node * Width, Width);

    private static void Average(ReadOnlySpan<int> sums, int count, Span<int> means)
    {
        long part = (1L << 32) / count;
        for (int at = 0; at < Width; at++)
        {
            means[at] = (int)((sums[at] * part) >> 32);
        }
    }

    private void CatchUp()
    {
        // Completing a ring resets every node's visited flag.
        if (_walk.Links / _walk.Nodes > _embeddedLinks / _walk.Nodes)
        {
            EmbedAll();
        }

        for (; _embeddedLinks < _walk.Links; _embeddedLinks++)
        {
            (int from, int to) = _walk.Link(_embeddedLinks);
            EmbedLinks(from);
            EmbedLinks(to);
            foreach (int node in (IEnumerable<int>)[.. _walk.Graph.LinksOf(from), .. _walk.Graph.LinksOf(to)])
            {
                EmbedNeighbours(node);
            }
        }
    }

    private void EmbedAll()
    {
        for (int node = 0; node < _walk.Nodes; node++)
        {
            EmbedLinks(node);
        }

        for (int node = 0; node < _walk.Nodes; node++)
        {
            EmbedNeighbours(node);
        }

        _embeddedLinks = _walk.Links;
    }

    private void EmbedLinks(int node)
    {
        Span<int> sum = stackalloc int[Width];
        Span<int> link = stackalloc int[Width];
        sum.Clear();
        foreach (int neighbour in _walk.Graph.LinksOf(node))
        {
            link.Clear();
            _weights.Add(PolicyLayer.Link, [_scale.Of(_latencies[node, neighbour]), LatencyScale.One], link);
            PolicyWeights.Rectify(link);
            Add(link, sum);
        }

        Average(sum, 2 * _walk.Rings, sum);
        Span<int> own = Of(_own, node);
        own.Clear();
        int visited = _walk.IsVisited(node) ? LatencyScale.One : 0;
        _weights.Add(PolicyLayer.Node, [LatencyScale.One, visited, _scale.MeanOf(node)], own);
        _weights.Add(PolicyLayer.Links, sum, own);
        own.CopyTo(Of(_first, node));
        PolicyWeights.Rectify(Of(_first, node));
    }

    private void EmbedNeighbours(int node)
    {
        Span<int> sum = stackalloc int[Width];
        sum.Clear();
        foreach (int neighbour in _walk.Graph.LinksOf(node))
        {
            Add(Of(_first, neighbour), sum);
        }

        Average(sum, 2 * _walk.Rings, sum);
        Span<int> second = Of(_second, node);
        for (int at = 0; at < Width; at++)
        {
            _globalSum[at] -= second[at];
        }

        Of(_own, node).CopyTo(second);
        _weights.Add(PolicyLayer.Neighbours, sum, second);
        PolicyWeights.Rectify(second);
        Add(second, _globalSum);
        if (!_walk.IsVisited(node))
        {
            Of(_choice, node).Clear();
            _weights.Add(PolicyLayer.Choice, second, Of(_choice, node));
        }
    }

    private static void Add(ReadOnlySpan<int> numbers, Span<int> sums)
    {
        for (int at = 0; at < Width; at++)
        {
            sums[at] += numbers[at];
        }
    }

    // The part of the hidden layer that all candidates share.
    private void ComputeCommon(Span<int> common)
    {
        common.Clear();
        Span<int> mean = stackalloc int[Width];
        Average(_globalSum, _walk.Nodes, mean);
        _weights.Add(PolicyLayer.Global, mean, common);
        _weights.Add(PolicyLayer.Current, Of(_second, _walk.Current), common);
        (int rings, int links) = Math.DivRem(_walk.Links, _walk.Nodes);
        _weights.Add(PolicyLayer.Walk,
            [LatencyScale.One, rings * LatencyScale.One / _walk.Rings, (links + 1) * LatencyScale.One / _walk.Nodes],
            common);
    }

    private int QValue(ReadOnlySpan<int> common, int node, int latency, int distance)
    {
        ReadOnlySpan<int> choice = Of(_choice, node);
        ReadOnlySpan<int> pair = _weights.Of(PolicyLayer.Pair);
        ReadOnlySpan<int> qValue = _weights.Of(PolicyLayer.Output);
        Vector512<int> sum = default;
        for (int at = 0; at < Width; at += Vector512<int>.Count)
        {
            Vector512<int> hidden = Vector512.Create(common[at..]) + Vector512.Create(choice[at..])
                + (Vector512.Create(pair[at..]) * latency) + (Vector512.Create(pair[(at + Width)..]) * distance);
            sum += PolicyWeights.Rectified(hidden) * Vector512.Create(qValue[at..]);
        }

        return Vector512.Sum(sum);
    }
}
