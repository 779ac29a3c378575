using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// At startup, kills the processes that a previous agent process left: recorded groups whose leader's start time still
/// matches, and daemons whose environment names this root. The programs of keepers and workers are spared, and so
/// are batch jobs on this machine, which <see cref="DetachedJobs"/> handles.
/// </summary>
internal sealed class LeftoverSweep(AgentFolders folders, PidRegistry records, TimeProvider time, ILogger logger)
{
    private const int MaxPolls = 100;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The workspaces whose processes a keeper holds.</summary>
    internal IReadOnlyList<string> Kept { get; init; } = [];

    /// <summary>Kills them and waits up to two seconds for them to exit.</summary>
    /// <returns>The number of groups and processes killed.</returns>
    internal async ValueTask<int> RunAsync(CancellationToken cancellationToken)
    {
        List<int> groups = records.KillLeftovers();
        string mark = $"{RunEnvironment.WorkingDirVariable}={folders.Runs}/";
        string[] spared =
        [
            $"{RunEnvironment.JobVariable}=", "SWARM_WORKER=",
            .. Kept.Select(workspace => $"{RunEnvironment.WorkingDirVariable}={workspace}/"),
        ];
        int ended = groups.Count + ProcessTable.KillWithVariable(mark, spared);
        for (int poll = 0; poll < MaxPolls && IsAnyLeft(); poll++)
        {
            await Task.Delay(s_pollInterval, time, cancellationToken);
        }

        records.Clear();
        if (ended > 0)
        {
            Log.LeftoversEnded(logger, ended);
        }

        return ended;

        bool IsAnyLeft() => groups.Any(ProcessTable.HasLiveMember) || ProcessTable.WithVariable(mark, spared).Any();
    }
}
