using System.Diagnostics;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using static Swarm.Benchmarks.Activities.Workload;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.Benchmarks.Activities;

/// <summary>Throughput, latency and memory of real agents with a durable broker.</summary>
internal static class ActivitiesBenchmark
{
    private const int Warm = 1_000;
    private const int Noops = 5_000;
    private const int Programs = 1_000;
    private const int Few = 100;
    private const int Singles = 100;
    private const int Chain = 200;
    private const int Large = 100_000;

    internal static async Task RunAsync(Func<string, bool> isWanted, BenchmarkReport figures, CancellationToken ct)
    {
        BenchmarkParts parts = new(isWanted, figures);
        await LocalPipelineBenchmark.RunAsync(parts, figures, ct);
        await parts.RunAsync("first.cold", () => NewSwarmBenchmark.RunLocalAsync(figures, ct));
        await parts.RunAsync("first.agents", () => NewSwarmBenchmark.RunAsync(figures, ct));
        await parts.RunAsync("first.idle", () => NewSwarmBenchmark.RunIdleAsync(figures, ct));
        await parts.RunAsync("functions", () => FunctionBenchmark.RunAsync(figures, ct));
        await parts.RunAsync("steering", () => SteeringBenchmark.RunAsync(figures, ct));
        await parts.RunAsync("services", () => ServiceBenchmark.RunAsync(figures, ct));
        await ManagedBenchmark.RunAsync(parts, figures, ct);
        await PeersBenchmark.RunAsync(parts, figures, ct);
        await parts.RunAsync("startup", () => StartupBenchmark.RunAsync(figures, ct));
        await parts.RunAsync("rest", () => IdleBenchmark.RunAsync(figures, ct));
        await parts.RunAsync("data", () => HandoverBenchmark.RunAsync(figures, ct));
        await GrowthBenchmark.RunAsync(parts, figures, ct);
        await parts.RunAsync("large", () => LargeAsync(figures, ct));
        await parts.RunAsync("single", () => OneAgentAsync(figures, ct));
        await parts.RunAsync("three", () => ThreeAgentsAsync(figures, ct));
        await parts.RunAsync("ten", () => TenAgentsAsync(figures, ct));
    }

    private static async Task LargeAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        figures.WriteLine($"a campaign of {Large:N0} activities");
        Campaign campaign = Noop.CampaignOf(Large);
        long start = Stopwatch.GetTimestamp();
        await campaign.DispatchAsync(swarm.Client, ct);
        figures.Add("large.accepted_seconds", Stopwatch.GetElapsedTime(start).TotalSeconds,
            "s from sending to accepted");
        figures.Add("large.agent_peak_mb", ProcessTimes.MemoryBytes(swarm.FirstPid, "VmHWM") / 1e6,
            "MB peak, accepted");
        await Task.Delay(TimeSpan.FromSeconds(10), ct);
        CampaignSummary summary = (await swarm.Client.ListCampaignsAsync(1, ct))[0];
        figures.Add("large.rate_10s", summary.Completed / (DateTimeOffset.UtcNow - summary.Submitted).TotalSeconds,
            "no-ops/s in its first 10 s");
        figures.Add("large.agent_peak_10s_mb", ProcessTimes.MemoryBytes(swarm.FirstPid, "VmHWM") / 1e6,
            "MB peak, 10 s later");
    }

    private static async Task OneAgentAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        await WarmAsync(swarm, ct);
        figures.WriteLine("1 daemon");
        await RateAsync("noop1", swarm, Noops, Noop, figures, ct);
        await RateAsync("true1", swarm, Programs, True, figures, ct);
        await LatencyAsync("latency1", swarm, figures, ct);
    }

    private static async Task ThreeAgentsAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(3, ct);
        await WarmAsync(swarm, ct);
        figures.WriteLine("3 daemons, in turn with others");
        await RateAsync("noop3", swarm, Noops, Noop, figures, ct);
        await LatencyAsync("latency3", swarm, figures, ct);
        await using (DaskBaseline dask = await DaskBaseline.StartAsync(ct))
        {
            await Trials.CompareAsync(
                ("dask", () => dask.MapAsync(Noops, ct)), ("noop3_against_dask", () => TrialAsync(swarm, Noops, Noop,
                    ct)), figures);
            double[] times = await dask.SubmitAsync(Singles, ct);
            figures.Add("dask.submit_result_p50_ms", BenchmarkReport.Median(times), "ms");
            figures.Add("dask.submit_result_p95_ms", BenchmarkReport.Quantile(times, 0.95), "ms");
        }

        await Trials.CompareAsync(
            ("parallel", () => ToolBaselines.ParallelAsync(Programs, ct)),
            ("true3_against_parallel", () => TrialAsync(swarm, Programs, True, ct)), figures);
        await Trials.CompareAsync(
            ("snakemake", () => ToolBaselines.SnakemakeAsync(Few, ct)),
            ("true3_against_snakemake", () => TrialAsync(swarm, Few,
                True, ct)), figures);
    }

    private static async Task TenAgentsAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(10, ct);
        await WarmAsync(swarm, ct);
        await TrialAsync(swarm, Noops, Noop, ct);
        figures.WriteLine("10 daemons");
        await RateAsync("noop10", swarm, Noops, Noop, figures, ct);
    }

    private static async Task WarmAsync(BenchSwarm swarm, CancellationToken ct)
    {
        await TrialAsync(swarm, Warm, Noop, ct);
        await TrialAsync(swarm, Few, True, ct);
    }

    private static async Task RateAsync(
        string name, BenchSwarm swarm, int count, Workload activity, BenchmarkReport figures,
        CancellationToken ct)
    {
        List<Trial> trials = [];
        for (int i = 0; i < 3; i++)
        {
            trials.Add(await TrialAsync(swarm, count, activity, ct));
        }

        figures.Add($"{name}.rate", BenchmarkReport.Median([.. trials.Select(trial => trial.Rate)]), "activities/s");
        figures.Add($"{name}.cpu_us", BenchmarkReport.Median([.. trials.Select(trial => trial.CpuMicros)]),
            "us CPU per activity, daemons and broker");
    }

    // Repeats one /bin/true on an idle swarm, then runs a chain of no-ops, which measures only the swarm's overhead.
    private static async Task LatencyAsync(string name, BenchSwarm swarm, BenchmarkReport figures, CancellationToken ct)
    {
        List<double> results = [];
        List<double> starts = [];
        for (int i = 0; i < Singles; i++)
        {
            DateTimeOffset sent = DateTimeOffset.UtcNow;
            long start = Stopwatch.GetTimestamp();
            CampaignRun run = await True.CampaignOf(1).DispatchAsync(swarm.Client, ct);
            await foreach (CampaignEvent change in run.Events(0, ct))
            {
                if (change is { Activity: not null, State: ActivityState.Assigned })
                {
                    starts.Add((change.Time - sent).TotalMilliseconds);
                }
            }

            results.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        figures.Add(
            $"{name}.submit_assigned_p50_ms", BenchmarkReport.Median(starts), "ms, sent to assigned in the log");
        figures.Add($"{name}.submit_assigned_p95_ms", BenchmarkReport.Quantile(starts, 0.95), "ms");
        figures.Add(
            $"{name}.submit_result_p50_ms", BenchmarkReport.Median(results), "ms, sent to result known, one /bin/true");
        figures.Add($"{name}.submit_result_p95_ms", BenchmarkReport.Quantile(results, 0.95), "ms");
        List<double> links = await ChainAsync(swarm, ct);
        figures.Add($"{name}.overhead_p50_ms", BenchmarkReport.Median(links), "ms, a no-op that waited for another");
        figures.Add($"{name}.overhead_p95_ms", BenchmarkReport.Quantile(links, 0.95), "ms");
    }

    private static async Task<List<double>> ChainAsync(BenchSwarm swarm, CancellationToken ct)
    {
        Campaign campaign = new("chain");
        Activity? last = null;
        for (int i = 0; i < Chain; i++)
        {
            Activity next = campaign.Noop($"a{i}");
            last = last is null ? next : next.After(last);
        }

        List<DateTimeOffset> ends = [];
        CampaignRun run = await campaign.DispatchAsync(swarm.Client, ct);
        await foreach (CampaignEvent change in run.Events(0, ct))
        {
            if (change is { Activity: not null, State: ActivityState.Completed })
            {
                ends.Add(change.Time);
            }
        }

        return [.. ends.Zip(ends.Skip(1), (before, after) => (after - before).TotalMilliseconds)];
    }

    private static async Task<Trial> TrialAsync(BenchSwarm swarm, int count, Workload activity,
        CancellationToken ct)
    {
        Campaign campaign = activity.CampaignOf(count);
        double cpu = swarm.CpuSeconds();
        double seconds = await swarm.RunAsync(campaign, ct);
        return new Trial(count, seconds, swarm.CpuSeconds() - cpu);
    }
}
