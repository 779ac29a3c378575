using Swarm.Core.Policies;

namespace Swarm.Lab.Results;

/// <summary>Finds what makes a valid run's figures look better than the run was.</summary>
internal static class RunWarnings
{
    private const double ToleratedLagSeconds = 2;

    internal static IEnumerable<string> Of(Setup setup, IReadOnlyList<Submission> workload, RunRecord run)
    {
        if (setup.Agreement.PolicyKind == PolicyKind.Pbft)
        {
            yield return "The policy 'pbft' places by a hash of names, which no seed changes. 'random' draws anew.";
        }

        if (run.Metrics.GetValueOrDefault(Metric.Wait.Key)
            > ToleratedLagSeconds + (2 * run.Metrics.GetValueOrDefault(Metric.SelectionMean.Key)))
        {
            yield return "Assigned jobs wait at their agents, so compare the wait until start, not selection latency.";
        }

        if (!run.IsTimedOut && run.Jobs - JobHistory.CompletionSeconds(run).Length is > 0 and int failed)
        {
            yield return $"{failed} of {run.Jobs} jobs failed or were skipped, so the makespan covers less work.";
        }

        foreach (FaultRecord fault in run.Faults.Where(one => one is { InterruptedJobs: > 0, RecoverySeconds: null }))
        {
            yield return fault.RecoveryAtMostSeconds is { } bound
                ? $"Recovery from '{fault.Name}' took at most {Estimate.Format(bound)} s, and is missing from its "
                    + "recovery time: the jobs ran on and had nothing to report. Use jobs that end during the fault."
                : $"The run never recovered from '{fault.Name}', and is missing from its recovery time.";
        }

        double last = run.Metrics.GetValueOrDefault(Metric.Makespan.Key, double.PositiveInfinity);
        foreach (FaultRecord fault in run.Faults.Where(one => one.BeginSeconds > last))
        {
            yield return $"'{fault.Name}' began after the last job had ended. Let it begin earlier, or add jobs.";
        }

        ILookup<string, double> times = run.Events.ToLookup(one => one.Campaign, one => one.Seconds);
        if (workload.Max(one => times[one.Graph.Id.Text].DefaultIfEmpty().Min() - one.At.TotalSeconds)
            is > ToleratedLagSeconds and double lag)
        {
            yield return $"A submission was accepted {Estimate.Format(lag)} s late, which selection latency and the "
                + "wait until start do not include.";
        }
    }
}
