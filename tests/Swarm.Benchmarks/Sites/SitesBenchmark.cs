using Swarm.Model;

namespace Swarm.Benchmarks.Sites;

/// <summary>
/// Benchmarks of site resources: disks, networks, batch systems and workflow tools. Each part can run alone.
/// </summary>
internal static class SitesBenchmark
{
    private static readonly (string Name, Func<BenchmarkReport, CancellationToken, Task> Run)[] s_parts =
    [
        ("transfer", DataBenchmark.OneLongFileAsync),
        ("files", DataBenchmark.ManySmallFilesAsync),
        ("map", FlowsBenchmark.MapAsync),
        ("dask", FlowsBenchmark.DaskAsync),
        ("isolation", FlowsBenchmark.IsolationAsync),
        ("arrays", BatchBenchmark.ArrayAsync),
    ];

    internal static async Task RunAsync(Predicate<string> isWanted, BenchmarkReport figures, CancellationToken ct)
    {
        foreach ((string name, Func<BenchmarkReport, CancellationToken, Task> run)
            in s_parts.Where(one => isWanted(one.Name)))
        {
            try
            {
                await run(figures, ct);
            }
            catch (Exception broken) when (broken
                is TimeoutException or InvalidOperationException or SwarmException or IOException)
            {
                figures.ReportFailure(name, broken.Message);
            }
        }
    }
}
