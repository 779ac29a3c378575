using Swarm.Sdk;

namespace Swarm.Benchmarks.Activities;

/// <summary>What an agent costs while it has nothing to do.</summary>
internal static class IdleBenchmark
{
    private const int Large = 100_000;
    private const int Backlog = 5_000;

    private static readonly TimeSpan s_measured = TimeSpan.FromSeconds(30);

    // Until then the JIT still recompiles the periodic checks, and the heap has not been trimmed.
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(75);

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        figures.WriteLine("one agent at rest");
        await MeasureAsync("rest");

        figures.WriteLine($"at rest after {Large:N0} no-ops");
        await swarm.RunAsync(Workload.Noop.CampaignOf(Large), ct);
        figures.Add("after_load.agent_peak_mb", Megabytes("VmHWM"), "MB resident");
        await MeasureAsync("after_load");

        figures.WriteLine($"with all cores taken, and {Backlog:N0} activities waiting");
        Workload sleep = new("sleep", (campaign, name) => campaign.Step(name).Run("sleep", "600").InStep("work"));
        using CampaignRun run = await sleep.CampaignOf(Backlog).DispatchAsync(swarm.Client, ct);
        await MeasureAsync("backlog");
        await run.CancelAsync("", ct);

        double Megabytes(string field) => ProcessTimes.MemoryBytes(swarm.FirstPid, field) / 1e6;

        async Task MeasureAsync(string name)
        {
            await Task.Delay(s_settling, ct);
            (double own, double all) = (ProcessTimes.CpuSeconds([swarm.FirstPid]), swarm.CpuSeconds());
            await Task.Delay(s_measured, ct);
            (own, all) = (ProcessTimes.CpuSeconds([swarm.FirstPid]) - own, swarm.CpuSeconds() - all);
            figures.Add($"{name}.agent_cpu_percent", 100 * own / s_measured.TotalSeconds, "% of a core");
            figures.Add($"{name}.agent_and_broker_cpu_percent", 100 * all / s_measured.TotalSeconds, "% of a core");
            figures.Add($"{name}.agent_memory_mb", Megabytes("VmRSS"), "MB resident");
            figures.Add($"{name}.agent_mapped_files_mb", Megabytes("RssFile"), "MB of it, shared and reclaimable");
        }
    }
}
