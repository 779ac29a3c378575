using Swarm.Core.Messages;
using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Objectives;

/// <summary>
/// Compares the bandit with the default policy on eight agents of two cores, of which some fail work at once. Each of
/// 400 jobs of two kinds is a campaign of its own, and they arrive about as fast as the agents can run them.
/// </summary>
internal static class BanditBenchmark
{
    private const int Jobs = 400;

    internal static void Run(BenchmarkReport report)
    {
        (string Name, Func<Random, Func<BatchJob, int, double, bool>> Fails)[] cases =
        [
            ("healthy", _ => (_, _, _) => false),
            ("failFast", _ => (_, agent, _) => agent < 2),
            ("byKind", _ => (job, agent, _) => job.Name == (agent < 4 ? "align" : "fold")),
            ("flaky", random => (_, agent, _) => random.Next(100) < (agent < 2 ? 60 : 5)),
            ("recovering", _ => (_, agent, seconds) => agent < 2 && seconds < 100),
        ];
        report.WriteLine("Failed attempts and makespan of 400 jobs on 8 agents:");
        foreach ((string name, Func<Random, Func<BatchJob, int, double, bool>> fails) in cases)
        {
            foreach (string policy in (string[])["swarm", "bandit"])
            {
                Random random = new(1);
                BatchJob[] jobs =
                [
                    .. Enumerable.Range(0, Jobs).Select(i =>
                        new BatchJob(random.Next(2) == 0 ? "align" : "fold", "user", i * 4 / 5, random.Next(5, 16), 1)),
                ];
                BatchCluster cluster = new(8, 2, 16) { Fails = fails(random) };
                cluster.Append(new LogEntry.PolicyChanged(new PolicySettings(policy)));
                cluster.Submit(jobs);
                cluster.Run();
                report.Add($"bandit.{name}.{policy}.failed", cluster.Runs.Count - Jobs, "attempts");
                report.Add($"bandit.{name}.{policy}.makespan", cluster.Seconds, "s");
            }
        }
    }
}
