using Swarm.Core.Topology;
using Swarm.Overlay.Learned;

namespace Swarm.Benchmarks.Learning;

/// <summary>One construction: where it went, and what each step earned. Every state of it can be made again.</summary>
internal sealed class Episode
{
    private readonly LatencyMatrix _latencies;
    private readonly LatencyScale _scale;
    private readonly RingWalk _walk;
    private readonly ushort[] _distances;

    /// <summary>Makes rings.</summary>
    /// <param name="latencies">The latencies.</param>
    /// <param name="scale">Their scale.</param>
    /// <param name="walk">A walk that has not begun yet.</param>
    /// <param name="choose">Says where it goes.</param>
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
    /// What each decision earned: by how much it shortened, on average, the way from a node to the farthest it reaches.
    /// </summary>
    internal float[] Rewards { get; }

    /// <summary>Which links were not there already.</summary>
    internal bool[] IsNew { get; }

    internal (int From, int To) Link(int link) => _walk.Link(link);

    /// <summary>Where each decision led.</summary>
    internal IEnumerable<int> Taken() => Enumerable.Range(0, Nodes * Rings).Where(link => (link + 1) % Nodes != 0)
        .Select(link => _walk.Link(link).To);

    internal float Mean(int node) => (float)_scale.MeanOf(node) / LatencyScale.One;

    internal float Latency(int a, int b) => (float)_scale.Of(_latencies[a, b]) / LatencyScale.One;

    /// <summary>How far a node was, before a step, from where the walk was.</summary>
    internal float Distance(int step, int node) => (float)_distances[(step * Nodes) + node] / LatencyScale.One;
}
