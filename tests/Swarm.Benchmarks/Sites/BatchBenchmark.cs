using System.Diagnostics;
using Swarm.Benchmarks.Activities;
using Swarm.Sdk;
using Swarm.Tests;

namespace Swarm.Benchmarks.Sites;

/// <summary>
/// A thousand programs on a private Slurm cluster of four virtual nodes: with Slurm's own commands, and as one
/// array activity.
/// </summary>
internal static class BatchBenchmark
{
    private const int Nodes = 4;
    private const int Cores = Nodes * SlurmCluster.CoresOfNode;

    // Set fewer for a quick run; the targets assume a thousand.
    private static readonly int s_programs =
        int.TryParse(Environment.GetEnvironmentVariable("SWARM_BENCH_PROGRAMS"), out int programs) ? programs : 1000;

    // Polling also costs Slurm and the cores some time.
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Programs that take a second each, as the elements of one array.</summary>
    internal static async Task ArrayAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine(
            $"an array of {s_programs:N0} times a second on {Nodes} virtual nodes of Slurm, {Cores} cores");
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(Nodes);
        double array = await SlurmAsync(
            cluster, $"sbatch -Q -o /dev/null --array=0-{s_programs - 1} --wrap 'sleep 1'", ct);
        figures.Add("arrays.sbatch_array_s", array, "s, one array by hand");
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(1, ct, ("SLURM_CONF", cluster.Configuration));
        Campaign campaign = new("array");
        campaign.Step("all").Run("sleep", "1").By("slurm").With("elements", $"{s_programs}");
        double activity = await swarm.RunAsync(campaign, ct);
        figures.Add("arrays.activity_s", activity, "s, one array activity");
        figures.Add("arrays.activity_against_array", activity / array, "times as long (aim: 1.05)");
    }

    /// <summary>Measures the time from running a shell command until no job is left.</summary>
    private static async Task<double> SlurmAsync(SlurmCluster cluster, string line, CancellationToken ct)
    {
        long start = Stopwatch.GetTimestamp();
        await cluster.RunAsync("/bin/sh", "-c", line);
        while ((await cluster.JobsAsync()).Length > 0)
        {
            await Task.Delay(s_pollInterval, ct);
        }

        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }
}
