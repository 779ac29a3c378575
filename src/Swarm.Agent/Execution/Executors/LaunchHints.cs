using System.Text;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Names the cause and the remedy when the tasks or ranks of a parallel program did not start.</summary>
internal static class LaunchHints
{
    private const int MaxSearchedBytes = 64 << 10;

    private const string NoSlurm =
        "srun cannot reach Slurm from the step's sandbox; call mpirun in the command, which starts the ranks in the "
        + "sandbox, or for independent tasks of a batch job set the option launcher=srun";

    private const string NoPeers =
        "its MPI library cannot reach the launcher or other ranks from its sandbox; remove the option launcher and "
        + "call mpirun in the command, which starts all ranks on one node; for independent tasks set the option mpi=no";

    private const string NoSlots =
        "mpirun has one slot for each task of the job, not for each core; set the option tasks-per-node to the "
        + "number of ranks on a node";

    /// <summary>The outcome, with that cause and a hint if the program's standard error shows it.</summary>
    internal static PluginOutcome Add(PluginOutcome outcome, Workspace workspace, ExecutionOptions options)
    {
        if (outcome is not { Code: ErrorCode.ExitCode or ErrorCode.Signal, Facts.Cause: StatusCause.None })
        {
            return outcome;
        }

        ActivitySpec spec = workspace.Order.Spec;
        bool isSandboxed = !EnvironmentOptions.HasContainer(spec) && (spec.Options.ContainsKey(CommonOptions.Sandbox)
            || RequiredIsolation.GetReason(workspace.Order.Owner, options) is not null);
        return For(spec, isSandboxed, $"{StartOfError(workspace)}\n{outcome.Facts.Output}") is not { } hint ? outcome
            : outcome with
            {
                Message = $"{outcome.Message}\n{MessageLayout.Hint}{hint}",
                Facts = outcome.Facts with { Cause = StatusCause.ParallelLaunch },
            };
    }

    /// <summary>The hint for an activity's standard error; null if that shows no such failure.</summary>
    internal static string? For(ActivitySpec spec, bool isSandboxed, string error)
    {
        if (BatchText.ContainsAny(error, HydraGuard.Remedy))
        {
            return HydraGuard.Remedy;
        }

        // The srun of a launcher is outside the sandbox, and reports each task that fails.
        bool hasLauncher = MpiRanks.HasLauncher(spec);
        if (isSandboxed && !hasLauncher && BatchText.ContainsAny(error, "srun: error: ", "srun: fatal: "))
        {
            return NoSlurm;
        }

        if (!BatchSystems.Include(spec.Plugin))
        {
            return null;
        }

        if (MpiLaunch.IsMismatch(error))
        {
            return isSandboxed && hasLauncher ? NoPeers : MpiLaunch.Remedy;
        }

        return BatchText.ContainsAny(error, "There are not enough slots available") ? NoSlots : null;
    }

    // The library's own message comes at the start, and the reports of the other ranks push it out of the tail.
    private static string StartOfError(Workspace workspace)
    {
        try
        {
            using SafeFileHandle? error = workspace.Order.Spec.StandardError is { } name
                ? JobStreams.OpenOutput(workspace, name) : JobStreams.Open(workspace.ErrorLog);
            if (error is null)
            {
                return "";
            }

            byte[] start = new byte[Math.Min(RandomAccess.GetLength(error), MaxSearchedBytes)];
            return Encoding.UTF8.GetString(start, 0, RandomAccess.Read(error, start, 0));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
