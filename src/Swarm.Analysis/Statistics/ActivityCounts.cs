namespace Swarm.Analysis.Statistics;

/// <summary>Activities by state. Every activity is in exactly one column.</summary>
/// <param name="Completed">Those that ran and succeeded.</param>
/// <param name="Reused">Those that completed with an earlier result.</param>
/// <param name="Running">Those that are assigned, staging or running.</param>
/// <param name="Queued">Those that are ready and wait for an agent.</param>
/// <param name="Waiting">Those in the state Created, which wait for other activities.</param>
public readonly record struct ActivityCounts(
    int Completed, int Reused, int Failed, int Canceled, int Skipped, int Running, int Queued, int Waiting)
{
    private const string NotStarted = "not started";

    /// <summary>How many of the running ones still fetch their inputs, or wait in a batch queue.</summary>
    public int Staging { get; init; }

    /// <summary>How many of the created ones wait for an outage to end.</summary>
    public int CreatedInOutage { get; init; }

    /// <summary>How many of the queued ones wait for an outage to end.</summary>
    public int QueuedInOutage { get; init; }

    /// <summary>How many of the failed ones the campaign's program has handled.</summary>
    public int Handled { get; init; }

    public int Total => Completed + Reused + Failed + Canceled + Skipped + Running + Queued + Waiting;

    /// <summary>The counts in words, such as "25 completed (21 reused), 1 failed".</summary>
    public string Describe()
    {
        string reused = Reused > 0 ? $" ({Quantities.Count(Reused, "reused", "reused")})" : "";
        string staging = Staging > 0 ? $" ({Quantities.Count(Staging, NotStarted, NotStarted)})" : "";
        string handled = Handled > 0 ? $" ({Quantities.Count(Handled, "handled", "handled")})" : "";
        (int Count, string State)[] parts =
        [
            (Completed + Reused, $"completed{reused}"), (Failed, $"failed{handled}"), (Canceled, "canceled"),
            (Skipped, "skipped"), (Running, $"running{staging}"), (Queued - QueuedInOutage, "queued"),
            (CreatedInOutage + QueuedInOutage, "waiting"), (Waiting - CreatedInOutage, "created"),
        ];
        return string.Join(
            ", ",
            parts.Where(part => part.Count > 0).Select(part => Quantities.Count(part.Count, part.State, part.State)));
    }

    /// <summary>The counts with one more activity.</summary>
    public ActivityCounts Plus(Traces.TracedActivity activity) =>
        activity is { State: ActivityState.Failed, IsExcused: true }
            ? this with { Failed = Failed + 1, Handled = Handled + 1 }
            : Plus(activity.State, activity.IsReused, activity.AwaitsOutage);

    /// <summary>The counts with one more activity in a state.</summary>
    public ActivityCounts Plus(ActivityState state, bool isReused, bool inOutage = false) => state switch
    {
        ActivityState.Queued when inOutage => this with { Queued = Queued + 1, QueuedInOutage = QueuedInOutage + 1 },
        ActivityState.Created when inOutage =>
            this with { Waiting = Waiting + 1, CreatedInOutage = CreatedInOutage + 1 },
        ActivityState.Completed when isReused => this with { Reused = Reused + 1 },
        ActivityState.Completed => this with { Completed = Completed + 1 },
        ActivityState.Failed => this with { Failed = Failed + 1 },
        ActivityState.Canceled => this with { Canceled = Canceled + 1 },
        ActivityState.Skipped => this with { Skipped = Skipped + 1 },
        ActivityState.Queued => this with { Queued = Queued + 1 },
        ActivityState.Created => this with { Waiting = Waiting + 1 },
        ActivityState.StagingIn => this with { Running = Running + 1, Staging = Staging + 1 },
        _ => this with { Running = Running + 1 },
    };
}
