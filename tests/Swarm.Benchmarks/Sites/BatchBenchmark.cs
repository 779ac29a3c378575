using System.Diagnostics;
using Swarm.Benchmarks.Activities;
using Swarm.Sdk;
using Swarm.Tests;
using Activity = Swarm.Sdk.Activity;

namespace Swarm.Benchmarks.Sites;

/// <summary>
/// A thousand programs on a private Slurm cluster of four virtual nodes: with Slurm's own commands, as one array
/// activity, and as separate activities on pilots.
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

    /// <summary>Measures the overhead per program with programs that do nothing.</summary>
    internal static async Task BriefAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"{s_programs:N0} /bin/true on {Nodes} virtual nodes of Slurm");
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(Nodes);
        double loop = await SlurmAsync(
            cluster, $"for i in $(seq {s_programs}); do sbatch -Q -o /dev/null --wrap /bin/true; done", ct);
        figures.Add("pilots.sbatch_loop_s", loop, "s, a job for each");
        double pilots = await OnPilotsAsync(cluster, "/bin/true", ct);
        figures.Add("pilots.brief_s", pilots, "s, an activity for each, on four running pilots");
        figures.Add("pilots.brief_against_loop", loop / pilots, "times as fast (aim: 5)");
    }

    /// <summary>The same activities, each as a job of its own and on pilots.</summary>
    internal static async Task JobsAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"{s_programs:N0} activities of /bin/true on {Nodes} virtual nodes of Slurm");
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(Nodes);
        double jobs = await AsJobsAsync(cluster, ct);
        figures.Add("pilots.jobs_s", jobs, "s, a job for each activity");
        double pilots = await OnPilotsAsync(cluster, "/bin/true", ct);
        figures.Add("pilots.instead_of_jobs_s", pilots, "s, on four running pilots");
        figures.Add("pilots.against_jobs", jobs / pilots, "times as fast");
    }

    /// <summary>Measures core utilization on pilots with one-second programs.</summary>
    internal static async Task SecondsAsync(BenchmarkReport figures, CancellationToken ct)
    {
        figures.WriteLine($"{s_programs:N0} times a second on {Nodes} pilots, {Cores} cores");
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(Nodes);
        double pilots = await OnPilotsAsync(cluster, "sleep 1", ct);
        figures.Add("pilots.seconds_s", pilots, "s, an activity for each, on four running pilots");
        figures.Add("pilots.seconds_against_floor", pilots * Cores / s_programs, "times the minimum (aim: 1.1)");
    }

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
        campaign.Run("all", "sleep", "1").By("slurm").With("elements", $"{s_programs}");
        double activity = await swarm.RunAsync(campaign, ct);
        figures.Add("arrays.activity_s", activity, "s, one array activity");
        figures.Add("arrays.activity_against_array", activity / array, "times as long (aim: 1.05)");
    }

    // The login node itself runs nothing; four pilots have all the cores.
    private static async Task<double> OnPilotsAsync(SlurmCluster cluster, string line, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(
            1,
            ct,
            ("SWARM_PLUGINS__0", "slurm"),
            ("SWARM_PILOTS__BY", "slurm"),
            ("SWARM_PILOTS__MIN", $"{Nodes}"),
            ("SWARM_PILOTS__CORES", $"{SlurmCluster.CoresOfNode}"),
            ("SLURM_CONF", cluster.Configuration));
        await swarm.MembersAsync(1 + Nodes, ct);
        return await swarm.RunAsync(Programs(line, _ => { }), ct);
    }

    // All jobs may be queued at once; Slurm decides how many run.
    private static async Task<double> AsJobsAsync(SlurmCluster cluster, CancellationToken ct)
    {
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(
            1, ct, ("SWARM_CORES", $"{s_programs}"), ("SLURM_CONF", cluster.Configuration));
        return await swarm.RunAsync(Programs("/bin/true", activity => activity.By("slurm")), ct);
    }

    private static Campaign Programs(string line, Action<Activity> set)
    {
        Campaign campaign = new("programs");
        for (int i = 0; i < s_programs; i++)
        {
            set(campaign.Run($"p{i}", line.Split(' ')));
        }

        return campaign;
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
