using System.Diagnostics;
using Swarm.Sdk;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.Benchmarks.Activities;

/// <summary>The time and memory for each item at ten times the load, relative to the smaller load.</summary>
internal static class GrowthBenchmark
{
    private const int Factor = 10;
    private const int WarmUps = 3;

    internal static async Task RunAsync(BenchmarkParts parts, BenchmarkReport figures, CancellationToken ct)
    {
        (string Name, int Agents, int Count, Func<BenchSwarm, int, Task> Load)[] loads =
        [
            ("activities", 1, 10_000, (swarm, count) => swarm.RunAsync(Workload.Noop.CampaignOf(count), ct)),
            ("files", 2, 2_000, (swarm, count) => swarm.RunAsync(Files(count), ct)),
            ("campaigns", 1, 500, (swarm, count) => CampaignsAsync(swarm, count, ct)),
            ("watchers", 1, 20, (swarm, count) => WatchersAsync(swarm, count, ct)),
        ];
        foreach ((string name, int agents, int count, Func<BenchSwarm, int, Task> load) in loads)
        {
            await parts.RunAsync($"growth.{name}", async () =>
            {
                figures.WriteLine($"{count:N0} and {Factor * count:N0} {name}");
                Cost small = await MeasureAsync(agents, count, count, load, ct);
                Cost large = await MeasureAsync(agents, count, Factor * count, load, ct);
                figures.Add($"growth.{name}.time_us", large.Seconds * 1e6, "us each, at the larger load");
                figures.Add($"growth.{name}.time", large.Seconds / small.Seconds, "x for each");
                figures.Add($"growth.{name}.cpu", large.CpuSeconds / small.CpuSeconds, "x for each");
                figures.Add($"growth.{name}.memory", large.Bytes / small.Bytes, "x for each");
            });
        }
    }

    // Memory is the rise of the first agent's peak since its start, divided by all items, those of the warm-up too.
    private static async Task<Cost> MeasureAsync(
        int agents, int warmCount, int count, Func<BenchSwarm, int, Task> load, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(agents, ct);
        double bytes = ProcessTimes.MemoryBytes(swarm.FirstPid, "VmHWM");
        for (int i = 0; i < WarmUps; i++)
        {
            await load(swarm, warmCount);
        }

        double cpu = swarm.CpuSeconds();
        long start = Stopwatch.GetTimestamp();
        await load(swarm, count);
        return new Cost(
            Stopwatch.GetElapsedTime(start).TotalSeconds / count,
            (swarm.CpuSeconds() - cpu) / count,
            (ProcessTimes.MemoryBytes(swarm.FirstPid, "VmHWM") - bytes) / (count + (WarmUps * warmCount)));
    }

    private static Campaign Files(int count)
    {
        Campaign campaign = new("files");
        Activity make = campaign
            .Step("make").Bash($"mkdir d; head -c {count * 1024} /dev/urandom | split -b 1024 -a 4 - d/f").Writes("d");
        campaign.Noop("use").Reads(make.On("a0").Output).On("a1");
        return campaign;
    }

    private static async Task CampaignsAsync(BenchSwarm swarm, int count, CancellationToken ct)
    {
        for (int i = 0; i < count; i++)
        {
            await swarm.RunAsync(Workload.Noop.CampaignOf(1), ct);
        }
    }

    private static async Task WatchersAsync(BenchSwarm swarm, int count, CancellationToken ct)
    {
        CampaignRun run = await Workload.Noop.CampaignOf(500).DispatchAsync(swarm.Client, ct);
        await Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
        {
            using SwarmClient watcher = swarm.ConnectTo(0);
            await watcher.WatchAsync(run.Id, 0, ct).CountAsync(ct);
        }));
    }

    private sealed record Cost(double Seconds, double CpuSeconds, double Bytes);
}
