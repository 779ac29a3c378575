using Swarm.Benchmarks.Activities;
using Swarm.Simulation;
using Swarm.Simulation.Faults;
using Workload = Swarm.Benchmarks.Activities.Workload;

namespace Swarm.Benchmarks.Workers;

/// <summary>What a worker costs, and how busy agents keep hundreds and thousands of them.</summary>
internal static class WorkersBenchmark
{
    private const int Few = 25;
    private const int Many = 256;
    private const int Waves = 20;
    private const int Seconds = 5;

    private static readonly Workload s_sleep =
        new("sleep", (campaign, name) => campaign.Step(name).Run("sleep", Seconds).InStep("work"));

    internal static async Task RunAsync(Func<string, bool> isWanted, BenchmarkReport figures, CancellationToken ct)
    {
        BenchmarkParts parts = new(isWanted, figures);
        await parts.RunAsync("real", () => RealAsync(figures, ct));
        await parts.RunAsync("parsl", () => ParslAsync(figures, ct));
        await parts.RunAsync("simulated", () => Task.Run(() => Simulate(figures), ct));
        await parts.RunAsync("study", () => StudyBenchmark.RunAsync(figures, ct));
    }

    private static async Task RealAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct, ("SWARM_WORKERS__ONLY", "true"));
        await using WorkerFleet fleet = new(swarm);
        figures.Add("real.ready_seconds", BenchmarkReport.Median(await fleet.GrowAsync(Few, ct)), "s (aim: 0.2)");
        double before = ProcessTimes.CpuSeconds(fleet.Pids);
        await Task.Delay(TimeSpan.FromSeconds(30), ct);
        figures.Add(
            "real.idle_cpu_percent", (ProcessTimes.CpuSeconds(fleet.Pids) - before) / 0.3 / Few, "% (aim: 0.1)");
        figures.Add("real.idle_mb", Megabytes(), "MB resident (aim: 30)");
        figures.Add("real.true_per_s", 2000 / await swarm.RunAsync(Workload.True.CampaignOf(2000), ct), "as warm-up");
        double few = await MeasureAsync(Few);
        figures.Add("real.cost_ratio", await MeasureAsync(Many) / few, "(aim: 1.3)");
        figures.Add("real.used_mb", Megabytes(), "MB resident after the work");
        figures.Add("real.agent_mb", ProcessTimes.MemoryBytes(swarm.FirstPid, "VmHWM") / 1e6, "MB at most");

        double Megabytes() => fleet.Pids.Average(pid => ProcessTimes.MemoryBytes(pid, "VmRSS")) / 1e6;

        async Task<double> MeasureAsync(int workers)
        {
            await fleet.GrowAsync(workers, ct);
            double cpu = ProcessTimes.CpuSeconds([swarm.FirstPid]);
            double seconds = await swarm.RunAsync(s_sleep.CampaignOf(workers * Waves), ct);
            cpu = 1000 * (ProcessTimes.CpuSeconds([swarm.FirstPid]) - cpu) / (workers * Waves);
            figures.Add($"real.{workers}.against_ideal", seconds / (Waves * Seconds), "(aim: 1.1)");
            figures.Add($"real.{workers}.agent_ms", cpu, "ms of CPU time for each activity");
            return cpu;
        }
    }

    // Its workers are processes of one pool, and get half of the memory.
    private static async Task ParslAsync(BenchmarkReport figures, CancellationToken ct)
    {
        int workers = (int)Math.Min(Many, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2 / (80 << 20));
        Environment.SetEnvironmentVariable("PEER_WORKERS", $"{workers}");
        await using PythonPeer parsl = await PythonPeer.StartAsync("parsl", "peers.py", ct);

        // Until all have started.
        for (int i = 0; i < 30 && await parsl.RunAsync(s_sleep, workers, ct) > 1.5 * Seconds; i++)
        {
            figures.WriteLine("Parsl's workers are starting");
        }

        figures.Add("parsl.workers", workers, "workers");
        figures.Add("parsl.against_ideal", await parsl.RunAsync(s_sleep, workers * Waves, ct) / (Waves * Seconds), "");
    }

    private static void Simulate(BenchmarkReport figures)
    {
        const int Agents = 10;
        const int Each = 500;
        const int Rounds = 4;
        const int Activities = Agents * Each * Rounds;
        SimBag bag = new(60_000, 10_000_000, 1) { LimitMillis = 120_000 };
        Simulator simulator = new(1, new SimOptions
        {
            Scale = new SimScale(Agents, Agents, Activities, Activities, 0),
            Bag = bag,
            Workers = Each,
            Plan = FaultPlan.None,
            IsUserSteady = true,
            DeadAfterMicros = 10_000_000,
        });
        simulator.World.Begin();
        while (simulator.Completed == 0)
        {
            simulator.Rest(simulator.ElapsedMicros < 1_000_000_000 ? 100_000 : throw new TimeoutException("no end"));
        }

        figures.Add(
            "simulated.busy_percent",
            100 * Rounds * 60e6 / (simulator.ElapsedMicros - bag.AtMicros),
            "% from the submission to the end (aim: 95)");
    }
}
