namespace Swarm.Benchmarks.Activities;

/// <summary>The time of whole commands, from the start of the process to its exit.</summary>
internal static class StartupBenchmark
{
    private const int WarmUps = 3;
    private const int Runs = 9;

    private const string TwoSteps = """
        using Swarm.Sdk;
        Campaign campaign = new("two");
        Activity first = campaign.Step("first").Bash("echo hello > a").Writes("a");
        campaign.Step("second").Bash("cat a > b").Reads(first.Output).Writes("b");
        return (await (await campaign.DispatchAsync()).Completion).Succeeded ? 0 : 1;
        """;

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        figures.WriteLine("commands");
        string file = Path.Combine(swarm.Folder, "campaign.cs");
        await File.WriteAllTextAsync(file, TwoSteps, ct);
        await MeasureAsync("run", "s, an unchanged campaign of two steps", "campaign", "run", file);
        await MeasureAsync("list", "s", "campaign", "list");

        async Task MeasureAsync(string name, string unit, params string[] arguments)
        {
            List<Trial> trials = [];
            while (trials.Count < WarmUps + Runs)
            {
                trials.Add(await swarm.CommandAsync(arguments, ct));
            }

            trials.RemoveRange(0, WarmUps);
            double seconds = BenchmarkReport.Median([.. trials.Select(one => one.Seconds)]);
            figures.Add($"startup.{name}_seconds", seconds, unit);
            figures.Add($"startup.{name}_cpu_seconds", trials.Average(one => one.CpuSeconds), "s of CPU");
        }
    }
}
