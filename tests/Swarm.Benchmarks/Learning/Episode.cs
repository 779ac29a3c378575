using Swarm.Core.Topology;
using Swarm.Overlay.Learned;

namespace Swarm.Benchmarks.Learning;

/// <summary>
/// One ring construction, with the action and reward of each step. Any of its states can be reconstructed.
/// </summary>
internal sealed class Episode
{
    private readonly LatencyMatrix _latencies;
    private readonly LatencyScale _scale;
    private readonly RingWalk _walk;
    private readonly ushort[] _distances;

    /// <summary>Builds the rings.</summary>
    /// <param name="latencies">The latencies.</param>
    /// <param name="scale">Their scale.</param>
    /// <param name="walk">A walk that has not started.</param>
    /// <param name="choose">Chooses the next node.</param>
    internal Episode(LatencyMatrix latencies, LatencyScale scale, RingWalk walk, Func<int> choose)
    {
        (_latencies, _scale, _walk) = (latencies, scale, walk);
        Rewards = new float[(Nodes - 1) * Rings];
        _distances = new ushort[Rewards.Length * Nodes];
        IsNew = new bool[Nodes * Rings];
        GrowingDistances distances = new(Nodes);
        double before = 0;
        for (int step = 0; step < Rewards.Length; step++)
        {
            Span<int> row = distances.Row(walk.Current);
            for (int node = 0; node < Nodes; node++)
            {
                _distances[(step * Nodes) + node] = (ushort)scale.Of(row[node]);
            }

            (int link, int from) = (walk.Links, walk.Current);
            int start = walk.Link(link / Nodes * Nodes).From;
            int next = choose();
            IsNew[link] = !walk.Graph.IsLinked(from, next);
            bool isHomeNew = !walk.Graph.IsLinked(next, start);
            walk.Go(next);
            distances.Link(from, next, latencies[from, next]);
            if (walk.Links > link + 1)
            {
                IsNew[link + 1] = isHomeNew;
                distances.Link(next, start, latencies[next, start]);
            }

            double after = distances.Farthest().Average() / scale.Mean;
            Rewards[step] = (float)(before - after);
            before = after;
        }
    }

    internal int Nodes => _walk.Nodes;

    internal int Rings => _walk.Rings;

    /// <summary>
    /// The reward of each step: the decrease in the mean distance from a node to the farthest one it reaches.
    /// </summary>
    internal float[] Rewards { get; }

    /// <summary>Whether each link was new to the graph.</summary>
    internal bool[] IsNew { get; }

    internal (int From, int To) Link(int link) => _walk.Link(link);

    /// <summary>The node chosen at each step.</summary>
    internal IEnumerable<int> Taken() => Enumerable.Range(0, Nodes * Rings).Where(link => (link + 1) % Nodes != 0)
        .Select(link => _walk.Link(link).To);

    internal float Mean(int node) => (float)_scale.MeanOf(node) / LatencyScale.One;

    internal float Latency(int a, int b) => (float)_scale.Of(_latencies[a, b]) / LatencyScale.One;

    /// <summary>The distance from the current node to another before a step.</summary>
    internal float Distance(int step, int node) => (float)_distances[(step * Nodes) + node] / LatencyScale.One;
}
