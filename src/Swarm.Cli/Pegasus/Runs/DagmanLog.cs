using System.Globalization;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>The lines of DAGMan's log from which Pegasus' API reads a workflow's progress.</summary>
internal static class DagmanLog
{
    internal const string Suffix = ".dag.dagman.out";

    internal static string Of(RunState state, DateTimeOffset now)
    {
        // The API would take a failed hook for a failed workflow.
        JobCounts jobs = state.Phase == RunPhase.Success
            ? state.Jobs with { Succeeded = state.Jobs.Total, Failed = 0 } : state.Jobs;
        int status = state.Phase == RunPhase.Failure ? 1 : 0;
        bool isRunning = state.Phase == RunPhase.Running;

        // The API takes a share that rounds to 100.00% for success, so the last few jobs stay in the column Post.
        int done = isRunning ? Math.Min(jobs.Succeeded, jobs.Total - 1 - (jobs.Total / 10_000)) : jobs.Succeeded;
        int[] columns = [done, 0, jobs.Queued, jobs.Succeeded - done, jobs.Ready, jobs.Unready, jobs.Failed];
        string[] lines =
        [
            $"DAG status: {status}",
            $"Of {jobs.Total} nodes total:",
            "    Done      Pre   Queued     Post    Ready Un-Ready   Failed",
            string.Join(' ', columns.Select(count => $"{count,8}")),
            isRunning ? "Running" : $"EXITING WITH STATUS {status}",
        ];
        string time = now.ToString("MM/dd/yy HH:mm:ss", CultureInfo.InvariantCulture);
        return string.Concat(lines.Select(line => $"{time} {line}\n"));
    }
}
