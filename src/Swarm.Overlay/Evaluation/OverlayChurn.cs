using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Search;

namespace Swarm.Overlay.Evaluation;

/// <summary>Measures how rings tolerate nodes joining, leaving and failing.</summary>
internal sealed class OverlayChurn(LatencyMatrix latencies, int rings, TimeProvider time)
{
    private readonly int _degree = 2 * rings;

    /// <summary>Optimizes the rings of 90% of the nodes, lets the rest join, and then lets 10% leave.</summary>
    /// <param name="steps">The number of moves per search.</param>
    /// <param name="seed">The seed that selects the nodes.</param>
    internal IReadOnlyList<OverlayChurnRow> Run(int steps, ulong seed)
    {
        Rng rng = new(seed);
        int[] early = SampleSurvivors(latencies.Count, rng);
        LatencyMatrix before = latencies.Of(early);
        RingSearch first = new(before, Start(before, rng), LatencyBound.Of(before, _degree), rng);
        first.Run(steps);

        RingSet joined = RingChange.Follow(first.Best, early, latencies);
        (OverlayChurnRow join, RingSet whole) = Improve("+10 % join", joined, latencies, steps, rng);

        int[] left = SampleSurvivors(latencies.Count, rng);
        int[] places = new int[latencies.Count];
        Array.Fill(places, -1);
        for (int place = 0; place < left.Length; place++)
        {
            places[left[place]] = place;
        }

        LatencyMatrix after = latencies.Of(left);
        RingSet spliced = RingChange.Follow(whole, places, after);
        return [join, Improve("-10 % leave", spliced, after, steps, rng).Row];
    }

    /// <summary>The number of trials in which the graph stays connected when a fifth of its nodes fail.</summary>
    internal static int Survived(OverlayGraph graph, int trials, Rng rng) =>
        Enumerable.Range(0, trials).Count(_ =>
        {
            HashSet<int> failed = [];
            while (failed.Count < graph.Count / 5)
            {
                failed.Add((int)rng.Below(graph.Count));
            }

            return graph.IsConnectedWithout(failed);
        });

    private RingSet Start(LatencyMatrix some, Rng rng) =>
        OverlayBuilders.All(steps: 0).Single(builder => builder.Name == "search").Build(some, rings, rng).Rings!;

    private (OverlayChurnRow Row, RingSet Best) Improve(
        string change, RingSet start, LatencyMatrix now, int steps, Rng rng)
    {
        int bound = LatencyBound.Of(now, _degree);
        long began = time.GetTimestamp();
        RingSearch search = new(now, start, bound, rng);
        double immediate = (double)search.Diameter / bound;
        search.Run(steps);
        return (
            new OverlayChurnRow(
                change, now.Count, immediate, (double)search.Diameter / bound, time.GetElapsedTime(began)),
            search.Best);
    }

    private static int[] SampleSurvivors(int nodes, Rng rng)
    {
        HashSet<int> gone = [];
        while (gone.Count < nodes / 10)
        {
            gone.Add((int)rng.Below(nodes));
        }

        return [.. Enumerable.Range(0, nodes).Except(gone)];
    }
}
