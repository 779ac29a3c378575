namespace Swarm.Cli.Pegasus.Runs;

/// <summary>A workflow's activities by the states of DAGMan. Saving the outputs counts as one more job.</summary>
internal readonly record struct JobCounts(int Total, int Ready, int Queued, int Succeeded, int Failed)
{
    internal int Unready => Total - Ready - Queued - Succeeded - Failed;

    internal double PercentDone => Math.Floor(10_000.0 * Succeeded / Total) / 100;

    /// <summary>The counts before any activity has started.</summary>
    internal static JobCounts Of(int activities) => new(activities + 1, 0, 0, 0, 0);
}
