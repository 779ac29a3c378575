using System.Numerics;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Search;

/// <summary>
/// A lower bound on the diameter of any overlay of a given degree: the larger of two bounds. The metric closure bound
/// is the longest shortest path in the complete graph. The weighted Moore bound is the time that a node needs to reach
/// all others with bounded degree, even if every link were among the cheapest.
/// </summary>
public static class LatencyBound
{
    /// <summary>The lower bound on the diameter of overlays with at most this many links per node.</summary>
    public static int Of(LatencyMatrix latencies, int degree)
    {
        ArgumentNullException.ThrowIfNull(latencies);
        return Math.Max(Closure(latencies), Moore(latencies, degree));
    }

    // The Floyd-Warshall algorithm, vectorized by row.
    private static int Closure(LatencyMatrix latencies)
    {
        int count = latencies.Count;
        int[] distances = new int[count * count];
        for (int node = 0; node < count; node++)
        {
            latencies.Row(node).CopyTo(distances.AsSpan(node * count));
        }

        for (int middle = 0; middle < count; middle++)
        {
            ReadOnlySpan<int> through = distances.AsSpan(middle * count, count);
            for (int from = 0; from < count; from++)
            {
                Shorten(distances.AsSpan(from * count, count), through, distances[(from * count) + middle]);
            }
        }

        int longest = 0;
        foreach (int distance in distances)
        {
            longest = Math.Max(longest, distance);
        }

        return longest;
    }

    /// <summary>Relaxes a row's distances through an intermediate node.</summary>
    internal static void Shorten(Span<int> row, ReadOnlySpan<int> through, int toMiddle)
    {
        Vector<int> step = new(toMiddle);
        int at = 0;
        for (; at <= row.Length - Vector<int>.Count; at += Vector<int>.Count)
        {
            Span<int> here = row[at..];
            Vector.Min(new Vector<int>(here), new Vector<int>(through[at..]) + step).CopyTo(here);
        }

        for (; at < row.Length; at++)
        {
            row[at] = Math.Min(row[at], through[at] + toMiddle);
        }
    }

    private static int Moore(LatencyMatrix latencies, int degree)
    {
        int links = Math.Min(degree, latencies.Count - 1);
        int[][] cheapest = [.. Enumerable.Range(0, latencies.Count).Select(node => Cheapest(latencies, node, links))];
        int[] profile = [.. Enumerable.Range(0, links).Select(rank => cheapest.Min(own => own[rank]))];
        return cheapest.Length < 2 ? 0 : cheapest.Max(own => TimeToReachAll(own, profile, latencies.Count));
    }

    private static int[] Cheapest(LatencyMatrix latencies, int node, int links)
    {
        int[] row = latencies.Row(node).ToArray();
        Array.Sort(row);
        return row[1..(links + 1)];   // the first is the node itself
    }

    private static int TimeToReachAll(int[] own, int[] profile, int count)
    {
        // One of a node's links leads back to its parent, and that link need not be a cheap one.
        int links = profile.Length - 1;
        DistanceHeap heap = new();
        foreach (int latency in own)
        {
            heap.Push(latency, links);
        }

        int time = 0;
        for (int reached = 1; reached < count && heap.Count > 0; reached++)
        {
            (time, int rank) = heap.Pop();
            if (links > 0)
            {
                heap.Push(time + profile[0], 0);
            }

            // A node's links are pushed lazily, cheapest first: using one pushes the next.
            if (rank + 1 < links)
            {
                heap.Push(time - profile[rank] + profile[rank + 1], rank + 1);
            }
        }

        return time;
    }
}
