using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>A program that awaits one call in each round, on three new agents, against the same loop in Dask.</summary>
internal static class SteeringBenchmark
{
    private const int Trials = 3;
    private const int Few = 1_000;
    private const int Many = 10_000;

    // It times the campaign from its first step until the program has the last value.
    private const string Program = """
        var clock = System.Diagnostics.Stopwatch.StartNew();
        var c = new Swarm.Sdk.Campaign("bench");
        for (int value = 0; value < int.Parse(args[0]);)
        {
            value = await c.Step("a", value).Call(x => x + 1, value);
        }

        File.WriteAllText(args[1], $"{clock.Elapsed.TotalSeconds}");
        """;

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine("three new agents and a new Dask, in turns");
        List<Dictionary<string, double>> trials = [];
        while (trials.Count < Trials)
        {
            trials.Add(await MeasureAsync(ct));
        }

        foreach (string name in trials[0].Keys)
        {
            figures.Add($"steering.{name}", BenchmarkReport.Median([.. trials.Select(trial => trial[name])]), "s");
        }
    }

    private static async Task<Dictionary<string, double>> MeasureAsync(CancellationToken ct)
    {
        Dictionary<string, double> trial = [];
        await using (BenchSwarm swarm = await BenchSwarm.StartAsync(3, ct))
        {
            (string file, string time) = (Path.Combine(swarm.Folder, "bench.cs"), Path.Combine(swarm.Folder, "time"));
            await File.WriteAllTextAsync(file, Program, ct);
            async Task<double> TimeAsync(int rounds)
            {
                await swarm.CommandAsync(["campaign", "run", "--id", $"of-{rounds}", file, $"{rounds}", time], ct);
                return double.Parse(await File.ReadAllTextAsync(time, ct), CultureInfo.InvariantCulture);
            }

            trial[$"{Few}.swarm"] = await TimeAsync(Few);
            trial[$"{Many}.swarm"] = await TimeAsync(Many);
            trial[$"{Many}.replay"] = await TimeAsync(Many);
        }

        await using DaskBaseline dask = await DaskBaseline.StartAsync(ct);
        trial[$"{Few}.dask"] = (await dask.SubmitAsync(Few, ct)).Sum() / 1000;
        return trial;
    }
}
