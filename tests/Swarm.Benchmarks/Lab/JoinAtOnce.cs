using Swarm.Benchmarks.Activities;

namespace Swarm.Benchmarks.Lab;

/// <summary>Measures how many view sizes occur when all agents join at once through one seed.</summary>
internal static class JoinAtOnce
{
    // The log event id of a view change.
    private const string View = "[1023] ";

    internal static async Task RunAsync(int agents, BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        TimeSpan took = await swarm.JoinAtOnceAsync(agents - 1, ct);
        figures.Add("lab.join.seconds", took.TotalSeconds, $"s until {agents - 1} simultaneous joiners are members");
        int sizes = swarm.FirstLog().Where(line => line.Contains(View)).Select(line => line.Count(c => c == '@'))
            .Where(members => members > 1).Distinct().Count();
        figures.Add("lab.join.sizes", sizes, "view sizes until then");
    }
}
