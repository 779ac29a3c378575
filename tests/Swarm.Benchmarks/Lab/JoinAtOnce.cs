using Swarm.Benchmarks.Activities;

namespace Swarm.Benchmarks.Lab;

/// <summary>Measures how many view sizes occur when all agents join at once through one seed.</summary>
internal static class JoinAtOnce
{
    internal static async Task RunAsync(int agents, BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        TimeSpan took = await swarm.JoinAtOnceAsync(agents - 1, ct);
        figures.Add("lab.join.seconds", took.TotalSeconds, $"s until {agents - 1} simultaneous joiners are members");
        int sizes = swarm.ReadViews().Select(view => view.Length).Where(members => members > 1).Distinct().Count();
        figures.Add("lab.join.sizes", sizes, "view sizes until then");
    }
}
