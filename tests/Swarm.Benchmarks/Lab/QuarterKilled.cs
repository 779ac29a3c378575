using System.Diagnostics;
using Swarm.Benchmarks.Activities;

namespace Swarm.Benchmarks.Lab;

/// <summary>Agents of one core run activities of 10 s, and a quarter of them are killed during their second.</summary>
internal static class QuarterKilled
{
    private const int Seconds = 10;
    private const int Waves = 10;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    internal static async Task RunAsync(int agents, BenchmarkReport figures, CancellationToken ct)
    {
        // Ideally each victim completes one activity, and each survivor one in every wave.
        int victims = agents / 4;
        int activities = victims + ((agents - victims) * Waves);
        figures.WriteLine($"{agents} agents run {activities} activities of {Seconds} s, and {victims} are killed");
        long began = Stopwatch.GetTimestamp();
        await using BenchSwarm swarm = await BenchSwarm.StartAsync(agents, ct, ("SWARM_CORES", "1"));
        figures.Add("lab.kill.start_seconds", Stopwatch.GetElapsedTime(began).TotalSeconds, "s, one after the other");

        // The last view's rings are still being agreed.
        await Task.Delay(TimeSpan.FromSeconds(2 * Seconds), ct);
        (double used, long idleSince) = (swarm.CpuSeconds(), Stopwatch.GetTimestamp());
        await Task.Delay(TimeSpan.FromSeconds(Seconds), ct);
        double idle = (swarm.CpuSeconds() - used) / Stopwatch.GetElapsedTime(idleSince).TotalSeconds;
        figures.Add("lab.kill.idle_cores", idle, "cores that all agents and the broker use without work");

        Workload sleep = new("sleep", (campaign, name) => campaign.Step(name).Run("sleep", Seconds).InStep("work"));
        Task<double> run = swarm.RunAsync(sleep.CampaignOf(activities), ct);
        await Task.Delay(TimeSpan.FromSeconds(1.5 * Seconds), ct);
        int removedEarlier = ReadRemovals(swarm).Count;
        string[] killed = swarm.KillLast(victims);
        await new BenchmarkParts(_ => true, figures).RunAsync("lab.kill.makespan", async () =>
        {
            double makespan = await run.WaitAsync(s_limit, ct);
            figures.Add("lab.kill.makespan_seconds", makespan, "s");
            figures.Add("lab.kill.makespan_ratio", makespan / (Waves * Seconds), "x the ideal");
        });

        List<string> removed = ReadRemovals(swarm);
        int rightly = removed.Skip(removedEarlier).Intersect(killed).Count();
        figures.Add("lab.kill.killed_removed", rightly, $"of {victims}");
        figures.Add("lab.kill.healthy_removed", removed.Count - rightly, "removals since the swarm was founded");
    }

    // From the log, because polling would miss a member that joins again at once.
    private static List<string> ReadRemovals(BenchSwarm swarm)
    {
        List<string[]> views = swarm.ReadViews();
        return
        [
            .. views.Zip(views.Skip(1)).SelectMany(change => change.First.Except(change.Second))
                .Select(member => member.Split('@')[0]),
        ];
    }
}
