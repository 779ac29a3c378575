using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>C# functions on three new agents, through <c>swarm campaign run</c>, against a new Ray and Dask.</summary>
internal static class FunctionBenchmark
{
    private const int Rounds = 3;
    private const int Mapped = 20_000;
    private const int Separate = 2_000;
    private const int Links = 200;
    private const int Numbers = 12_500_000;

    // It times each campaign from its first step until the program has all values.
    private const string Program = """
        using Swarm.Sdk;
        var clock = System.Diagnostics.Stopwatch.StartNew();
        var c = new Campaign("bench");
        int count = int.Parse(args[1]);
        var items = Enumerable.Range(0, count);
        if (args[0] == "map")
        {
            var all = c.Step("a").Map(items, i => i);
            await c.DispatchAsync();
            _ = (await all)[count - 1];
        }
        else if (args[0] == "calls")
        {
            var all = items.Select(i => c.Step("a", i).Call(x => x, i)).ToList();
            await c.DispatchAsync();
            await Parallel.ForEachAsync(all, async (one, _) => await one);
        }
        else if (args[0] == "chain")
        {
            var last = c.Step("a", 0).Call(x => x, 0);
            for (int i = 1; i < count; i++) last = c.Step("a", i).Call(x => x, last);
            await c.DispatchAsync();
            await last;
        }
        else
        {
            var made = c.Step("make").Call(Make, count).On("a1");
            var sum = c.Step("sum").Call(numbers => numbers.Sum(), made).On("a2");
            await c.DispatchAsync();
            await sum;
        }

        File.WriteAllText(args[2], $"{clock.Elapsed.TotalSeconds}");

        static double[] Make(int count)
        {
            var (random, numbers) = (new Random(), new double[count]);
            for (int i = 0; i < count; i++) numbers[i] = random.NextDouble();
            return numbers;
        }
        """;

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine("three new agents, a new Ray and a new Dask, in turns");
        List<Dictionary<string, double>> rounds = [];
        while (rounds.Count < Rounds)
        {
            rounds.Add(await MeasureAsync(ct));
        }

        foreach (string name in rounds[0].Keys)
        {
            figures.Add(
                $"functions.{name}",
                BenchmarkReport.Median([.. rounds.Select(round => round[name])]),
                name.Split('.')[0] switch { "pass" => "s for 100 MB", "chain" => "ms a link", _ => "calls a second" });
        }
    }

    private static async Task<Dictionary<string, double>> MeasureAsync(CancellationToken ct)
    {
        Dictionary<string, double> round = [];
        await using (BenchSwarm swarm = await BenchSwarm.StartAsync(3, ct))
        {
            (string file, string time) = (Path.Combine(swarm.Folder, "bench.cs"), Path.Combine(swarm.Folder, "time"));
            await File.WriteAllTextAsync(file, Program, ct);
            async Task<double> TimeAsync(string kind, int count)
            {
                await swarm.CommandAsync(["campaign", "run", file, kind, $"{count}", time], ct);
                return double.Parse(await File.ReadAllTextAsync(time, ct), CultureInfo.InvariantCulture);
            }

            round["map.swarm"] = Mapped / await TimeAsync("map", Mapped);
            round["calls.swarm"] = Separate / await TimeAsync("calls", Separate);
            round["chain.swarm"] = 1000 * await TimeAsync("chain", Links) / Links;
            round["pass.swarm"] = await TimeAsync("pass", Numbers);
        }

        await using (PythonPeer ray = await PythonPeer.StartAsync("ray", "peers.py", ct))
        {
            round["map.ray"] = Mapped / await ray.RunAsync(Workload.Noop, Mapped, ct);
            round["calls.ray"] = Separate / await ray.RunAsync(Workload.Noop, Separate, ct);
        }

        await using DaskBaseline dask = await DaskBaseline.StartAsync(ct);
        round["pass.dask"] = await dask.PassAsync(Numbers, ct);
        round["chain.dask"] = 1000 * await dask.ChainAsync(Links, ct) / Links;
        round["map.dask"] = (await dask.MapAsync(Mapped, ct)).Rate;
        return round;
    }
}
