using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Objectives;

/// <summary>How a schedule does on each objective. Times are in seconds.</summary>
internal sealed record BatchFigures(IReadOnlyList<BatchRun> Runs)
{
    internal double Makespan => Runs.Max(run => run.EndSeconds);

    internal double MeanWait => Runs.Average(run => run.WaitSeconds);

    internal double LongestWait => Runs.Max(run => run.WaitSeconds);

    /// <summary>The share of the nodes' time that was used, up to the makespan.</summary>
    internal double Utilisation =>
        Runs.Sum(run => (double)run.Job.Seconds * run.Job.Cores) / (BatchWorkloads.Nodes * Makespan);

    /// <summary>The jobs per hour until half of them had ended. Over all, it would restate the makespan.</summary>
    internal double Throughput =>
        Runs.Count / 2 * 3600.0 / Runs.Select(run => run.EndSeconds).Order().ElementAt((Runs.Count / 2) - 1);

    /// <summary>The same jobs, with each user having the cluster alone.</summary>
    internal IReadOnlyList<BatchRun> Alone { get; init; } = [];

    /// <summary>
    /// The largest factor by which sharing the cluster lengthens a user's mean time from arrival to end (finish-time
    /// fairness; Mahajan and others, NSDI 2020).
    /// </summary>
    internal double WorstSlowdown => Runs.GroupBy(run => run.Job.User)
        .Max(own => TimeInSystem(own) / TimeInSystem(Alone.Where(run => run.Job.User == own.Key)));

    private static double TimeInSystem(IEnumerable<BatchRun> runs) =>
        runs.Sum(run => run.EndSeconds - run.Job.ArrivalSeconds);
}
