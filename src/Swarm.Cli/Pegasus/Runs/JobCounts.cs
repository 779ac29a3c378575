using Swarm.Model;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>A workflow's activities by the states of DAGMan. Saving the outputs counts as one more job.</summary>
internal readonly record struct JobCounts(int Total, int Ready, int Queued, int Succeeded, int Failed)
{
    internal int Unready => Total - Ready - Queued - Succeeded - Failed;

    internal double PercentDone => Math.Floor(10_000.0 * Succeeded / Total) / 100;

    /// <summary>The counts before any activity has started.</summary>
    internal static JobCounts Of(int activities) => new(activities + 1, 0, 0, 0, 0);

    /// <summary>Whether an activity counts as succeeded. So does a hook whose event did not happen.</summary>
    internal static bool IsDone(ActivityState state, ErrorCode code) =>
        state == ActivityState.Completed || (state == ActivityState.Skipped && code == ErrorCode.None);

    /// <summary>The counts after the job that saves the outputs has succeeded.</summary>
    internal JobCounts WithOutputsSaved() => this with { Succeeded = Succeeded + 1 };
}
