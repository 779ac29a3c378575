using Swarm.Core.Messages;
using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Objectives;

/// <summary>
/// Compares the policies with Google OR-Tools on a cluster of 256 nodes and 2,048 GB. The cluster is one agent with a
/// core for each node, and the shipped core schedules it in virtual time.
/// </summary>
internal static class ObjectivesBenchmark
{
    private const int Seeds = 3;
    private const int SolverSeconds = 8;

    private static readonly int[] s_sizes = [10, 25, 50, 100];

    private static readonly (string Name, PolicySettings Settings)[] s_policies =
    [
        ("fcfs", new("fcfs")),
        ("sjf", new("sjf")),
        ("swarm", new("swarm")),
        ("makespan", new("weighted") { Weights = new(1, 0, 0, 0, 0) }),
        ("utilisation", new("weighted") { Weights = new(0, 1, 0, 0, 0) }),
        ("throughput", new("weighted") { Weights = new(0, 0, 1, 0, 0) }),
        ("waiting", new("weighted") { Weights = new(0, 0, 0, 1, 0) }),
        ("fairness", new("weighted") { Weights = new(0, 0, 0, 0, 1) }),
        ("equal", new("weighted")),
    ];

    internal static async Task RunAsync(Func<string, bool> isWanted, BenchmarkReport report, CancellationToken ct)
    {
        ModelDriver? model = ModelDriver.FromEnvironment();
        (string Name, PolicySettings Settings)[] policies =
            model is null ? s_policies : [.. s_policies, ("llm", ModelDriver.Settings)];
        ObjectivesTable table = new([.. policies.Select(policy => policy.Name)], report);
        foreach ((string workload, Func<Random, int, IEnumerable<BatchJob>> draw) in BatchWorkloads.All)
        {
            foreach (int size in s_sizes.Where(size => isWanted($"{workload}.{size}.")))
            {
                for (int seed = 1; seed <= Seeds; seed++)
                {
                    BatchJob[] jobs = [.. draw(new Random((1000 * seed) + size), size)];
                    List<BatchFigures> figures = await CompareAsync(jobs, policies, model, ct);
                    Optimum optimum = await Optimum.FindAsync(figures.MinBy(one => one.Makespan)!, SolverSeconds, ct);
                    table.Add($"{workload}.{size}", figures, optimum);
                }

                table.WriteRow($"{workload}.{size}");
            }
        }

        table.WriteSummary();
        report.WriteLine(model is null ? "llm: not run; SWARM_ADVISER__ENDPOINT and SWARM_ADVISER__MODEL name a model"
            : $"llm: {model.Calls} calls, of which {model.Fallbacks} fell back to the default order");
        if (isWanted("bandit"))
        {
            BanditBenchmark.Run(report);
        }
    }

    private static async Task<List<BatchFigures>> CompareAsync(
        BatchJob[] jobs, (string Name, PolicySettings Settings)[] policies, ModelDriver? model, CancellationToken ct)
    {
        List<BatchRun> alone = [];
        foreach (IGrouping<string, BatchJob> own in jobs.GroupBy(job => job.User))
        {
            alone.AddRange((await ScheduleAsync([.. own], new PolicySettings("sjf"), model, ct)).Runs);
        }

        List<BatchFigures> figures = [];
        foreach ((_, PolicySettings settings) in policies)
        {
            ct.ThrowIfCancellationRequested();
            figures.Add(await ScheduleAsync(jobs, settings, model, ct) with { Alone = alone });
        }

        return figures;
    }

    private static async Task<BatchFigures> ScheduleAsync(
        BatchJob[] jobs, PolicySettings settings, ModelDriver? model, CancellationToken ct)
    {
        // Fair share between owners comes before FCFS and SJF. With one owner they are the textbook rules.
        BatchCluster cluster = new(1, BatchWorkloads.Nodes, BatchWorkloads.MemoryGb);
        cluster.Append(new LogEntry.PolicyChanged(settings));
        cluster.Submit(settings.Name is "fcfs" or "sjf" ? jobs.Select(job => job with { User = "all" }) : jobs);
        if (settings.Name == "llm")
        {
            await model!.RunAsync(cluster, ct);
        }

        cluster.Run();
        return new BatchFigures(
            [.. cluster.Runs.Select(run => run with { Job = jobs.Single(job => job.Name == run.Job.Name) })]);
    }
}
