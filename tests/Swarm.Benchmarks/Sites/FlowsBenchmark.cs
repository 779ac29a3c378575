using System.Diagnostics;
using System.Globalization;
using Swarm.Benchmarks.Activities;
using Swarm.Model;
using Swarm.Sdk;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.Benchmarks.Sites;

/// <summary>
/// Compares maps with a process spawn loop and Dask activities with a bare client, and measures the cost of isolation.
/// </summary>
internal static class FlowsBenchmark
{
    private const int Elements = 10_000;
    private const int WarmTurns = 2;
    private const int Turns = 5;
    private const int Singles = 50;

    // The tasks are the same as the bare client's; the time is that of the tasks, without the cluster's start.
    private const string Script = """
        import sys, time
        from distributed import Client
        def nothing(i): return i
        if __name__ == "__main__":
            with Client() as client:
                client.wait_for_workers(2)
                client.gather(client.map(nothing, range(500), pure=False))
                start = time.perf_counter()
                client.gather(client.map(nothing, range(int(sys.argv[1])), pure=False))
                print(time.perf_counter() - start)
        """;

    /// <summary>A map of 10,000 elements, as programs and as no-ops.</summary>
    internal static async Task MapAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"a map of {Elements:N0} elements in one activity");
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        await LegAsync(swarm, 500, Programs, ct);
        await Trials.CompareAsync(
            ("spawn_loop", () => SpawnAsync(Elements, ct)),
            ("map_programs", () => LegAsync(swarm, Elements, Programs, ct)), figures);
        Trial noops = await LegAsync(swarm, Elements, campaign => campaign.Step("map").Plugin("map"), ct);
        figures.Add("map_noops.rate", noops.Rate, "elements/s, with the campaign around them (aim: 2,000)");
    }

    /// <summary>10,000 tasks on a Dask cluster of two workers, through an activity and through a bare client.</summary>
    internal static async Task DaskAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"{Elements:N0} tasks on Dask");
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        await using DaskBaseline dask = await DaskBaseline.StartAsync(ct);
        await Trials.CompareAsync(
            ("dask_client", () => dask.MapAsync(Elements, ct)),
            ("dask_activity", () => TasksAsync(swarm, ct)), figures);
    }

    private static Activity Programs(Campaign campaign) => campaign.Step("map").Run("/bin/true").By("map");

    private static async Task<Trial> LegAsync(
        BenchSwarm swarm, int count, Func<Campaign, Activity> map, CancellationToken ct)
    {
        Campaign campaign = new("map");
        map(campaign).ForEach(count).Needs(cores: Environment.ProcessorCount);
        double cpu = swarm.CpuSeconds();
        double seconds = await swarm.RunAsync(campaign, ct);
        return new Trial(count, seconds, swarm.CpuSeconds() - cpu);
    }

    // The baseline of a plain C# program: one process for each core, with both output streams read.
    private static async Task<Trial> SpawnAsync(int count, CancellationToken ct)
    {
        double cpu = ProcessTimes.CpuSeconds([Environment.ProcessId]);
        long start = Stopwatch.GetTimestamp();
        ParallelOptions options = new() { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = ct };
        await Parallel.ForEachAsync(Enumerable.Range(0, count), options, async (_, token) =>
        {
            ProcessStartInfo program = new("/bin/true") { RedirectStandardOutput = true, RedirectStandardError = true };
            using Process process = Process.Start(program)!;
            await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(token), process.StandardError.ReadToEndAsync(token));
            await process.WaitForExitAsync(token);
        });
        double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        return new Trial(count, seconds, ProcessTimes.CpuSeconds([Environment.ProcessId]) - cpu);
    }

    private static async Task<Trial> TasksAsync(BenchSwarm swarm, CancellationToken ct)
    {
        string script = Path.Combine(Path.GetTempPath(), $"swb-{Environment.ProcessId}.py");
        await File.WriteAllTextAsync(script, Script, ct);
        try
        {
            Campaign campaign = new("dask", file: script);
            campaign.Step("tasks").Python(Path.GetFileName(script), Elements).By("dask").Needs(cores: 2);
            double cpu = swarm.CpuSeconds();
            CampaignRun run = await campaign.DispatchAsync(swarm.Client, ct);
            await run.Completion.WaitAsync(ct);
            double cpuSeconds = swarm.CpuSeconds() - cpu;
            using MemoryStream output = new();
            await foreach (Sdk.Views.LogPiece piece in swarm.Client.LogsAsync(new(run.Id, "tasks"), ct))
            {
                await output.WriteAsync(piece.Content, ct);
            }

            string text = System.Text.Encoding.UTF8.GetString(output.ToArray()).Trim();
            return new Trial(Elements, double.Parse(text, CultureInfo.InvariantCulture), cpuSeconds);
        }
        finally
        {
            File.Delete(script);
        }
    }

    /// <summary>Measures the overhead of a memory limit and of a sandbox for one program.</summary>
    internal static async Task IsolationAsync(BenchmarkReport figures, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct);
        await using BenchSwarm strict =
            await BenchSwarm.StartAsync(1, ct, ("SWARM_EXECUTION__MAXOUTPUTBYTES", "1000000000"));
        figures.WriteLine("one /bin/true, as timed by the plugin");
        List<(double Plain, double Step, double Limits, double Bare, double Sandbox)> turns = [];
        for (int turn = 0; turn < WarmTurns + Turns; turn++)
        {
            (double plain, double step) = await RunMillisAsync(swarm, _ => { }, ct);
            (_, double limited) = await RunMillisAsync(strict, activity => activity.Needs(memory: "100 MiB"), ct);
            (double sandboxed, _) = await RunMillisAsync(
                swarm, activity => activity.With(CommonOptions.Sandbox, "yes"), ct);
            double bare = await BwrapMillisAsync(ct);
            turns.Add((plain, step, limited - step, bare, sandboxed - bare));
        }

        Add("none_ms", turns.Select(turn => turn.Plain), "ms, median");
        Add("step_ms", turns.Select(turn => turn.Step), "ms from one end to the next, median");
        Add("limits_extra_ms", turns.Select(turn => turn.Limits), "ms more of that with limits of memory and outputs");
        Add("bwrap_alone_ms", turns.Select(turn => turn.Bare), "ms, bwrap by itself");
        Add("sandbox_extra_ms", turns.Select(turn => turn.Sandbox), "ms more in a sandbox than that");

        void Add(string name, IEnumerable<double> values, string unit) =>
            figures.Add($"isolation.{name}", BenchmarkReport.Median([.. values.Skip(WarmTurns)]), unit);
    }

    private static async Task<double> BwrapMillisAsync(CancellationToken ct)
    {
        List<double> bare = [];
        for (int i = 0; i < Singles; i++)
        {
            long start = Stopwatch.GetTimestamp();
            using Process process = Process.Start(
                "bwrap", "--ro-bind / / --dev /dev --proc /proc --unshare-all --die-with-parent /bin/true");
            await process.WaitForExitAsync(ct);
            bare.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return BenchmarkReport.Median(bare);
    }

    // The run time of one program, and the time between ends, which includes creating and removing its cgroup.
    private static async Task<(double Run, double Step)> RunMillisAsync(
        BenchSwarm swarm, Action<Activity> set, CancellationToken ct)
    {
        Campaign campaign = new("isolation");
        Activity? last = null;
        for (int i = 0; i < Singles; i++)
        {
            Activity next = campaign.Step("a", i).Run("/bin/true");
            set(next);
            last = last is null ? next : next.After(last);
        }

        List<double> times = [];
        List<DateTimeOffset> ends = [];
        CampaignRun run = await campaign.DispatchAsync(swarm.Client, ct);
        await foreach (CampaignEvent change in run.Events(0, ct))
        {
            if (change is { Activity: not null, State: ActivityState.Completed })
            {
                times.Add(change.Cost.RunMicros / 1e3);
                ends.Add(change.Time);
            }
        }

        return (BenchmarkReport.Median(times), BenchmarkReport.Median(
            [.. ends.Zip(ends.Skip(1)).Select(pair => (pair.Second - pair.First).TotalMilliseconds)]));
    }
}
