namespace Swarm.Analysis.Statistics;

/// <summary>Activities by state. Every activity is in exactly one column.</summary>
/// <param name="Completed">Those that ran and succeeded.</param>
/// <param name="Reused">Those that completed with an earlier result.</param>
/// <param name="Running">Those that are assigned, staging or running.</param>
/// <param name="Queued">Those that are ready and wait for an agent.</param>
/// <param name="Waiting">Those that wait for other activities.</param>
public readonly record struct ActivityCounts(
    int Completed, int Reused, int Failed, int Canceled, int Skipped, int Running, int Queued, int Waiting)
{
    public int Total => Completed + Reused + Failed + Canceled + Skipped + Running + Queued + Waiting;

    internal ActivityCounts Plus(Traces.TracedActivity activity) => activity.State switch
    {
        ActivityState.Completed when activity.IsReused => this with { Reused = Reused + 1 },
        ActivityState.Completed => this with { Completed = Completed + 1 },
        ActivityState.Failed => this with { Failed = Failed + 1 },
        ActivityState.Canceled => this with { Canceled = Canceled + 1 },
        ActivityState.Skipped => this with { Skipped = Skipped + 1 },
        ActivityState.Queued => this with { Queued = Queued + 1 },
        ActivityState.Created => this with { Waiting = Waiting + 1 },
        _ => this with { Running = Running + 1 },
    };
}
