using System.Globalization;

namespace Swarm.Benchmarks.Activities;

/// <summary>The first minute of new agents, through <c>swarm campaign run</c>, against that of a new Ray.</summary>
internal static class NewSwarmBenchmark
{
    private const int Rounds = 3;

    // It times each dispatch until its completion, while the command follows and prints every change.
    private const string Program = """
        using System.Diagnostics;
        using Swarm.Sdk;
        List<string> ticks = [];
        for (int repeat = 0; repeat < int.Parse(args[2]); repeat++)
        {
            Campaign campaign = new("bench");
            for (int i = 0; i < int.Parse(args[1]); i++)
            {
                _ = args[0] == "noop" ? campaign.Noop($"a{i}") : campaign.Run($"a{i}", "/bin/true");
            }

            long start = Stopwatch.GetTimestamp();
            using CampaignRun run = await campaign.DispatchAsync();
            await run.Completion;
            ticks.Add($"{Stopwatch.GetElapsedTime(start).Ticks}");
        }

        File.WriteAllLines(args[3], ticks);
        """;

    private static readonly Stage[] s_stages =
    [
        new("warm_up", Workload.Noop, 5_000), new("noop", Workload.Noop, 20_000), new("true", Workload.True, 2_000),
        new("single", Workload.True, 1, Repeats: 50),
    ];

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine("three new agents and a new Ray, in turns");
        List<(List<double> Own, List<double> Ray)> rounds = [];
        while (rounds.Count < Rounds)
        {
            rounds.Add((await TimeSwarmAsync(ct), await TimeRayAsync(ct)));
        }

        foreach ((int i, Stage stage) in s_stages.Index())
        {
            double Figure(List<double> seconds) => stage.Count > 1 ? stage.Count / seconds[i] : 1000 * seconds[i];
            string unit = stage.Count > 1 ? "a second" : "ms";
            double[] own = [.. rounds.Select(round => Figure(round.Own))];
            double[] ray = [.. rounds.Select(round => Figure(round.Ray))];
            figures.Add($"first.{stage.Name}.swarm", BenchmarkReport.Median(own), unit);
            figures.Add($"first.{stage.Name}.ray", BenchmarkReport.Median(ray), unit);
            figures.Add($"first.{stage.Name}.ratio", BenchmarkReport.Median([.. own.Zip(ray, (a, b) => a / b)]), "x");
        }
    }

    /// <summary>The cost of the last of four agents, to start and then while it is idle.</summary>
    internal static async Task RunIdleAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(4, ct);
        figures.WriteLine("one of four new agents");
        double Used() => ProcessTimes.CpuSeconds([swarm.LastPid]);
        figures.Add("first.start.cpu_seconds", Used(), "s of CPU until it is a member");
        await Task.Delay(TimeSpan.FromSeconds(40), ct);
        (double before, TimeSpan measured) = (Used(), TimeSpan.FromSeconds(20));
        await Task.Delay(measured, ct);
        figures.Add("first.idle.cpu_percent", 100 * (Used() - before) / measured.TotalSeconds, "% of a core");
        figures.Add("first.idle.memory_mb", ProcessTimes.MemoryBytes(swarm.LastPid, "VmRSS") / 1e6, "MB resident");
        figures.Add("first.idle.mapped_files_mb", ProcessTimes.MemoryBytes(swarm.LastPid, "RssFile") / 1e6, "MB of it");
    }

    private static async Task<List<double>> TimeSwarmAsync(CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(3, ct);
        (string file, string times) = (Path.Combine(swarm.Folder, "bench.cs"), Path.Combine(swarm.Folder, "times"));
        await File.WriteAllTextAsync(file, Program, ct);
        List<double> medians = [];
        foreach (Stage stage in s_stages)
        {
            await swarm.CommandAsync(
                ["campaign", "run", file, stage.Workload.Name, $"{stage.Count}", $"{stage.Repeats}", times], ct);
            medians.Add(BenchmarkReport.Median([.. (await File.ReadAllLinesAsync(times, ct))
                .Select(ticks => double.Parse(ticks, CultureInfo.InvariantCulture) / TimeSpan.TicksPerSecond)]));
        }

        return medians;
    }

    private static async Task<List<double>> TimeRayAsync(CancellationToken ct)
    {
        await using PythonPeer ray = await PythonPeer.StartAsync("ray", ct);
        List<double> medians = [];
        foreach (Stage stage in s_stages)
        {
            List<double> seconds = [];
            while (seconds.Count < stage.Repeats)
            {
                seconds.Add(await ray.RunAsync(stage.Workload, stage.Count, ct));
            }

            medians.Add(BenchmarkReport.Median(seconds));
        }

        return medians;
    }

    private sealed record Stage(string Name, Workload Workload, int Count, int Repeats = 1);
}
