namespace Swarm.Benchmarks.Activities;

/// <summary>The first minute of new agents, through <c>swarm campaign run</c>, against a new Ray and xargs.</summary>
internal static class NewSwarmBenchmark
{
    private const int Rounds = 3;
    private const int Programs = 2_000;

    private static readonly Stage[] s_stages =
    [
        new("warm_up", Workload.Noop, 5_000), new("noop", Workload.Noop, 20_000), new("true", Workload.True, Programs),
        new("single", Workload.True, 1, Repeats: 50),
    ];

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine("three new agents, xargs and a new Ray, in turns");
        List<(List<double> Own, double Xargs, List<double> Ray)> rounds = [];
        while (rounds.Count < Rounds)
        {
            rounds.Add(
                (await TimeSwarmAsync(ct), await TimedCampaign.TimeXargsAsync(Programs, ct), await TimeRayAsync(ct)));
        }

        foreach ((int i, Stage stage) in s_stages.Index())
        {
            Report(stage.Name, "ray", stage.Count, [.. rounds.Select(round => (round.Own[i], round.Ray[i]))], figures);
        }

        Report("named", "xargs", Programs, [.. rounds.Select(round => (round.Own[^2], round.Xargs))], figures);
        Report("named_again", "xargs", Programs, [.. rounds.Select(round => (round.Own[^1], round.Xargs))], figures);
    }

    /// <summary>Steps of which a new local agent has seen none, from their submission, against <c>xargs</c>.</summary>
    internal static Task RunLocalAsync(BenchmarkReport figures, CancellationToken ct) => LocalUser.WithAsync(
        async user =>
        {
            figures.WriteLine("a new local agent and xargs, in turns");
            await user.WriteAsync("bench.cs", TimedCampaign.Source);
            async Task<double> TimeAsync(int count)
            {
                await user.DeleteStateAsync();
                await user.TimeAsync($"bin/swarm campaign run bench.cs --local {TimedCampaign.Named} {count} 1 times");
                return TimedCampaign.MedianIn(Path.Combine(user.Home, "times"));
            }

            // Only the agent is new: this run leaves the program's start-up profile.
            await TimeAsync(1);
            List<(double Own, double Peer)> rounds = [];
            while (rounds.Count < Rounds)
            {
                rounds.Add((await TimeAsync(Programs), await TimedCampaign.TimeXargsAsync(Programs, ct)));
            }

            Report("cold", "xargs", Programs, rounds, figures);
        },
        ct);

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

    private static void Report(
        string name, string peer, int count, List<(double Own, double Peer)> seconds, BenchmarkReport figures)
    {
        double Figure(double time) => count > 1 ? count / time : 1000 * time;
        void Add(string part, Func<(double Own, double Peer), double> figure, string unit) =>
            figures.Add($"first.{name}.{part}", BenchmarkReport.Median([.. seconds.Select(figure)]), unit);
        Add("swarm", round => Figure(round.Own), count > 1 ? "a second" : "ms");
        Add(peer, round => Figure(round.Peer), count > 1 ? "a second" : "ms");
        Add("ratio", round => Figure(round.Own) / Figure(round.Peer), "x");
    }

    // The seconds of each stage, and then of the named steps, when they are new to the agents and when they are not.
    private static async Task<List<double>> TimeSwarmAsync(CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(3, ct);
        (string file, string times) = (Path.Combine(swarm.Folder, "bench.cs"), Path.Combine(swarm.Folder, "times"));
        await File.WriteAllTextAsync(file, TimedCampaign.Source, ct);
        List<double> medians = [];
        foreach ((string work, int count, int repeats) in s_stages
            .Select(stage => (stage.Workload.Name, stage.Count, stage.Repeats))
            .Concat(Enumerable.Repeat((TimedCampaign.Named, Programs, 1), 2)))
        {
            await swarm.CommandAsync(["campaign", "run", file, work, $"{count}", $"{repeats}", times], ct);
            medians.Add(TimedCampaign.MedianIn(times));
        }

        return medians;
    }

    private static async Task<List<double>> TimeRayAsync(CancellationToken ct)
    {
        await using PythonPeer ray = await PythonPeer.StartAsync("ray", "peers.py", ct);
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
