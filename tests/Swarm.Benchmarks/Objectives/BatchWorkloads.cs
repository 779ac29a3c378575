using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Objectives;

/// <summary>Seeded workloads for a cluster of 256 nodes and 2,048 GB (docs/design/scheduling.md).</summary>
internal static class BatchWorkloads
{
    internal const int Nodes = 256;
    internal const int MemoryGb = 2048;

    internal static IReadOnlyList<(string Name, Func<Random, int, IEnumerable<BatchJob>> Draw)> All { get; } =
        [("heterogeneous", Heterogeneous), ("bursty", Bursty), ("adversarial", Adversarial)];

    // Sizes and run times are log-uniform, and memory is independent of the nodes. One job arrives every 10 s.
    private static IEnumerable<BatchJob> Heterogeneous(Random random, int count)
    {
        double arrival = 0;
        for (int i = 0; i < count; i++, arrival -= 10 * Math.Log(1 - random.NextDouble()))
        {
            yield return Job(
                random, i, (int)arrival, Draw(random, 30, 1800), Draw(random, 1, Nodes), Draw(random, 4, MemoryGb));
        }
    }

    // Bursts of ten jobs every 10 minutes, half of them short and small, and half long and large.
    private static IEnumerable<BatchJob> Bursty(Random random, int count) => Enumerable.Range(0, count).Select(i =>
        random.Next(2) == 0
            ? Job(random, i, i / 10 * 600, Draw(random, 20, 120), Draw(random, 1, 16), Draw(random, 4, 128))
            : Job(random, i, i / 10 * 600, Draw(random, 300, 1200), Draw(random, 16, 160), Draw(random, 64, 1024)));

    // One job a second. Jobs that need over half of the nodes, then over half of the memory, block the head of the
    // queue; the narrow, long ones that should have started first come last.
    private static IEnumerable<BatchJob> Adversarial(Random random, int count) => Enumerable.Range(0, count).Select(i =>
        (i * 10 / count) switch
        {
            < 3 => Job(random, i, i, Draw(random, 100, 600), Draw(random, 129, Nodes), Draw(random, 16, 512)),
            < 6 => Job(random, i, i, Draw(random, 100, 600), Draw(random, 4, 64), Draw(random, 1025, 1800)),
            < 9 => Job(random, i, i, Draw(random, 30, 90), Draw(random, 1, 4), Draw(random, 4, 32)),
            _ => Job(random, i, i, Draw(random, 40 * count, 80 * count), Draw(random, 2, 16), Draw(random, 8, 64)),
        });

    // Of four users, the first submits half of the jobs.
    private static BatchJob Job(Random random, int index, int arrival, int seconds, int nodes, int memoryGb) =>
        new($"job-{index}", $"user{Math.Max(0, random.Next(6) - 2)}", arrival, seconds, nodes, memoryGb);

    private static int Draw(Random random, int least, int most) =>
        (int)Math.Round(least * Math.Pow((double)most / least, random.NextDouble()));
}
