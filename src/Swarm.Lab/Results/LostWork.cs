namespace Swarm.Lab.Results;

/// <summary>Measures the core time that a run has wasted.</summary>
internal static class LostWork
{
    /// <summary>The percentages of <see cref="Metric.LostWork"/> and <see cref="Metric.LostToOutages"/>.</summary>
    internal static (double All, double ToOutages) Of(
        RunRecord run, IEnumerable<JobAttempt> attempts, Func<JobEvent, double> coresOf)
    {
        (double total, double lost, double toOutages) = (0, 0, 0);
        foreach (var job in attempts.Where(one => one is { Began: not null, Assignment.IsAtSite: false })
            .GroupBy(one => one.Assignment.Job))
        {
            JobAttempt last = job.MaxBy(one => one.Assigned)!;
            foreach (JobAttempt attempt in job)
            {
                double? killed = run.Faults
                    .Where(fault => fault.Kind == FaultKind.Kill && fault.Agents.Contains(attempt.Assignment.Agent)
                        && fault.BeginSeconds >= attempt.Assigned && fault.BeginSeconds < attempt.Ended)
                    .Min(fault => (double?)fault.BeginSeconds);
                double seconds = Math.Max(0, (killed ?? attempt.Ended) - attempt.Began!.Value);
                double work = seconds * coresOf(attempt.Assignment);
                bool counts = attempt.IsCompleted || (attempt.Code == ErrorCode.None && killed is null);
                total += work;
                lost += counts && attempt == last ? 0 : work;
                toOutages += killed is null && attempt.Code is ErrorCode.AgentLost or ErrorCode.NoProgress
                    or ErrorCode.Quarantined or ErrorCode.TooManyReleases ? work : 0;
            }
        }

        return (100 * lost / total, 100 * toOutages / total);
    }
}
