namespace Swarm.Benchmarks.Activities;

/// <summary>
/// The same workloads on Ray, Parsl and Swarm, each through its public API. They run one after the other, because even
/// an idle system takes CPU time from the others.
/// </summary>
internal static class PeersBenchmark
{
    private const int Noops = 5_000;
    private const int Programs = 1_000;
    private const int Singles = 200;
    private const int WarmUps = 2;
    private const int WarmTrials = 5;

    private static readonly string[] s_peers = ["ray", "parsl"];

    private static readonly (string Name, int Agents, bool IsReplicated)[] s_swarms =
        [("swarm3", 3, false), ("swarm1", 1, false), ("replicated3", 3, true)];

    internal static async Task RunAsync(BenchmarkParts parts, BenchmarkReport figures, CancellationToken ct)
    {
        List<Result> peers = [];
        foreach (string name in s_peers)
        {
            await parts.RunAsync($"peers.{name}", async () =>
            {
                await using PythonPeer peer = await PythonPeer.StartAsync(name, ct);
                peers.Add(await MeasureAsync(name, (work, count) => peer.RunAsync(work, count, ct), null, figures));
            });
        }

        foreach ((string name, int agents, bool isReplicated) in s_swarms)
        {
            await parts.RunAsync($"peers.{name}", async () =>
            {
                await using BenchSwarm swarm = await (isReplicated
                    ? BenchSwarm.StartReplicatedAsync(agents, ct) : BenchSwarm.StartAsync(agents, ct));
                Result ours = await MeasureAsync(
                    name, (work, count) => swarm.RunAsync(work.CampaignOf(count), ct), swarm.CpuSeconds, figures);
                if (peers.Count > 0)
                {
                    figures.Add($"{name}.noop.ratio", ours.Noops / peers.Max(peer => peer.Noops), "x the best peer");
                    figures.Add($"{name}.true.ratio", ours.Trues / peers.Max(peer => peer.Trues), "x the best peer");
                    figures.Add($"{name}.single.ratio", ours.Millis / peers.Min(peer => peer.Millis), "x its time");
                }
            });
        }

        await parts.RunAsync("peers.floor", async () =>
        {
            Trial all = await ToolBaselines.XargsAsync(5 * Programs, Environment.ProcessorCount, ct);
            figures.Add("floor.true.rate", all.Rate, "/bin/true a second under xargs, on all cores");
            figures.Add("floor.single_ms", 1000 / (await ToolBaselines.XargsAsync(Programs, 1, ct)).Rate, "ms for one");
        });
    }

    private static async Task<Result> MeasureAsync(
        string name, Func<Workload, int, Task<double>> run, Func<double>? cpuSeconds, BenchmarkReport figures)
    {
        figures.WriteLine(name);
        figures.Add($"{name}.noop.fresh_rate", Noops / await run(Workload.Noop, Noops), "a second, just started");
        figures.Add($"{name}.true.fresh_rate", Programs / await run(Workload.True, Programs), "a second, next");
        double noops = Noops / BenchmarkReport.Median(await RepeatAsync("noop", Workload.Noop, Noops, WarmTrials));
        double trues =
            Programs / BenchmarkReport.Median(await RepeatAsync("true", Workload.True, Programs, WarmTrials));
        List<double> singles = await RepeatAsync("single", Workload.True, 1, Singles);
        Result result = new(noops, trues, 1000 * BenchmarkReport.Median(singles));
        figures.Add($"{name}.noop.rate", result.Noops, "a second, warm");
        figures.Add($"{name}.true.rate", result.Trues, "a second, warm");
        figures.Add($"{name}.single.p50_ms", result.Millis, "ms, one /bin/true from submission to result");
        figures.Add($"{name}.single.p95_ms", 1000 * BenchmarkReport.Quantile(singles, 0.95), "ms");
        return result;

        // The seconds of each trial after the warm-up.
        async Task<List<double>> RepeatAsync(string metric, Workload workload, int count, int trials)
        {
            for (int i = 0; i < trials * WarmUps / WarmTrials; i++)
            {
                await run(workload, count);
            }

            List<double> seconds = [];
            double before = cpuSeconds?.Invoke() ?? 0;
            while (seconds.Count < trials)
            {
                seconds.Add(await run(workload, count));
            }

            if (cpuSeconds is not null)
            {
                double micros = (cpuSeconds() - before) * 1e6 / trials / count;
                figures.Add($"{name}.{metric}.cpu_us", micros, "us each: agents, broker and programs");
            }

            return seconds;
        }
    }

    private sealed record Result(double Noops, double Trues, double Millis);
}
