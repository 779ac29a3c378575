namespace Swarm.Lab.Results;

/// <summary>The series that metrics and plots derive from a run's events.</summary>
internal static class JobHistory
{
    /// <summary>The time from ready to assigned of each attempt, in ascending order.</summary>
    internal static double[] SelectionSeconds(RunRecord run) =>
        [.. Attempts(run).Select(attempt => attempt.Assigned - attempt.Ready).Order()];

    /// <summary>When each job first completed, in ascending order.</summary>
    internal static double[] CompletionSeconds(RunRecord run) =>
    [
        .. run.Events.Where(one => one.State == ActivityState.Completed).DistinctBy(one => (one.Campaign, one.Job))
            .Select(one => one.Seconds).Order(),
    ];

    /// <summary>All attempts that were assigned.</summary>
    internal static IEnumerable<JobAttempt> Attempts(RunRecord run)
    {
        foreach (var job in run.Events.GroupBy(one => (one.Campaign, one.Job)))
        {
            double ready = job.First().Seconds;
            JobAttempt? open = null;
            foreach (JobEvent change in job)
            {
                if (open is not null && (!change.IsHeld || change.Attempt != open.Assignment.Attempt))
                {
                    // A start is reported late or not at all, so the run time that the agent measured is better.
                    yield return open with
                    {
                        Began = change.RunSeconds > 0
                            ? Math.Max(open.Assigned, change.Seconds - change.RunSeconds) : open.Began,
                        Ended = change.Seconds,
                        IsCompleted = change.State == ActivityState.Completed,
                        Code = change.Code,
                    };
                    open = null;
                }

                ready = change.IsHeld ? ready : change.Seconds;
                open = change.State switch
                {
                    ActivityState.Assigned => open ?? new JobAttempt(change, ready, null, run.EndSeconds, false),
                    ActivityState.Running when open is not null => open with { Began = open.Began ?? change.Seconds },
                    _ => open,
                };
            }

            if (open is not null)
            {
                yield return open;
            }
        }
    }
}
